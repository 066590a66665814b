// The Transaction methods that implement both phases of an externally coordinated two-phase commit.
#include "cluster/commands/write_transaction.h"
#include "cluster/shards/shard_map.h"
#include "storage/encoding/fields.h"
#include "storage/mvcc/journal_keys.h"
#include "storage/mvcc/ledger_keys.h"
#include "txn/byzantine/commit_basis.h"
#include "txn/commit/read_spans.h"
#include "txn/gateway/commit_groups.h"
#include "txn/gateway/group_locks.h"
#include "txn/locks/lock_manager.h"
#include "txn/prepared/prepared_transaction.h"
#include "txn/transaction.h"
#include "txn/transaction_manager.h"
#include "txn/writes/storage_meter.h"
#include "txn/writes/write_set.h"

namespace aerolith {
namespace {

/// Catalog keys are left out of the conflict sets: creating a table reads the whole catalog, and locks protect the
/// result.
bool is_of_catalog(std::string_view key) {
    return key.size() < 4 || load_big<std::uint32_t>(key.data()) < kPreparedIndexId;
}

}  // namespace

/// Returns the encoded writes and adds the held locks. The size is limited because every leader keeps prepared
/// transactions in memory.
Result<std::string> Transaction::effects_to_prepare(PreparedHold& hold) {
    // The options of small nodes and of tests must not make ordinary transactions fail.
    constexpr std::uint64_t kAlwaysAllowedBytes = 16u << 20;
    const SpillSpace* space = spill_space();
    const std::uint64_t limit =
        space ? std::max(kAlwaysAllowedBytes, 2 * space->transaction_bytes()) : UINT64_MAX;
    if ((write_set_ ? write_set_->content_bytes(WriteSet::Part::kAll) : 0) > limit ||
        session_.locks_.position() > limit / sizeof(LockName))
        return Error(SqlState::kProgramLimitExceeded, "transaction is too large to be prepared")
            .detail(fmt::format("Its writes and its locks are each limited to {} MB.", limit >> 20))
            .hint("Commit it in one phase, or start the server with a larger --write-memory.");
    const std::vector<LockName> held = TRY(held_locks());
    hold.locks.insert(hold.locks.end(), held.begin(), held.end());
    TRY(seal_changes(false));  // COMMIT PREPARED may be asynchronous
    return effects(true);
}

/// Commits a record of the transaction's writes instead of the writes themselves.
Status Transaction::prepare(PreparedTransaction prepared, const CommitOptions& options) {
    ASSERT(active_);
    PreparedHold& hold = prepared.hold;
    hold.transaction_id = transaction_id();
    if (session_.storage_meter) prepared.charges = session_.storage_meter->charges();
    Result<std::string> written = effects_to_prepare(hold);
    if (!written.ok()) {
        finish();
        return written.take_error();
    }
    std::string entry = std::move(*written);
    if (read_spans_) {
        read_spans_->settle();
        for (const KeySpan& span : read_spans_->spans()) {
            if (!is_of_catalog(span.start)) hold.reads.push_back({span.start, span.end});
        }
        TRY(for_each_key(entry, [&](std::string_view key) {
            if (!is_of_catalog(key)) hold.writes.emplace_back(key);
        }));
    }
    // The prepared transaction does not keep the lock on its id.
    const std::string other_locks =
        encode_fields(basis_ ? basis_->named_locks() : std::vector<NamedLock>());
    Result<bool> is_new = claim_prepared(hold.id);
    if (!is_new.ok() || !*is_new) {
        finish();
        TRY(std::move(is_new));
        return error(SqlState::kDuplicateObject, "transaction identifier \"{}\" is already in use",
                     hold.id);
    }
    const std::string table_locks =
        encode_fields(basis_ ? basis_->tables() : std::vector<TableLockCondition>());
    entry.insert(0, encode_fields(table_locks, other_locks));
    dropped_indexes_.clear();  // they are dropped by COMMIT PREPARED
    change_log_.reset();
    change_head_.clear();
    ledger_log_.reset();
    ledger_head_.clear();
    write_set_ = std::make_unique<WriteSet>();
    for (std::size_t at = 0; at < entry.size(); at += PreparedTransaction::kPieceBytes) {
        write_set_->add(prepared.piece_key(prepared.pieces++),
                        std::string_view(entry).substr(at, PreparedTransaction::kPieceBytes),
                        WriteKind::kInsertNew, command_);
    }
    std::string head = prepared.head();
    if (group_locks_) head += encode_fields(std::uint64_t{group_locks_->position()});
    write_set_->add(PreparedTransaction::head_key(hold.id), head, WriteKind::kInsertNew, command_);
    prepares_ = &hold;
    return commit(options);
}

/// Locks the id for this transaction. Returns false if the id is in use.
Result<bool> Transaction::claim_prepared(std::string_view id) {
    const std::string key = PreparedTransaction::head_key(id);
    if (TRY(lock_row(key, RowLockMode::kUpdate, WaitPolicy::kNoWait)) == LockOutcome::kNotAvailable)
        return false;
    RowBuffer row;
    return !TRY(latest(key, row)).exists();
}

Result<std::optional<PreparedTransaction>> Transaction::find_prepared(std::string_view id) {
    const std::string key = PreparedTransaction::head_key(id);
    const LockOutcome locked = TRY(lock_row(key, RowLockMode::kUpdate, WaitPolicy::kNoWait));
    RowBuffer row;
    if (!TRY(latest(key, row)).exists()) return std::optional<PreparedTransaction>();
    if (locked == LockOutcome::kNotAvailable)
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "prepared transaction with identifier \"{}\" is busy", id);
    return std::optional(TRY(PreparedTransaction::decode(row.view())));
}

Status Transaction::end_prepared(const PreparedTransaction& prepared, bool commits) {
    TRY(ensure_writable());
    std::string entry;
    RowBuffer piece;
    for (std::uint32_t number = 0; number < prepared.pieces; ++number) {
        const std::string key = prepared.piece_key(number);
        if (!TRY(latest(key, piece)).exists())
            return Error(SqlState::kDataCorrupted,
                         "stored record of a prepared transaction is corrupt");
        if (commits) entry.append(piece.view());
        write_set_->add(key, {}, WriteKind::kErase, command_);
    }
    const std::string head = PreparedTransaction::head_key(prepared.hold.id);
    const Timestamp prepared_at = TRY(latest(head, piece)).commit;
    write_set_->add(head, {}, WriteKind::kErase, command_);
    ends_prepared_ = prepared.hold.key();
    if (!commits) return {};
    ByteReader stored(entry);
    const std::string_view encoded = TRY(stored.get_string());
    const auto table_locks = TRY(decode_fields<std::vector<TableLockCondition>>(encoded));
    auto other_locks = TRY(decode_fields<std::vector<NamedLock>>(TRY(stored.get_string())));
    if (basis_) basis_->note_prepared(table_locks, std::move(other_locks), prepared_at);
    return replay_writes(stored.rest());
}

/// Replays the stored writes. The locks of the prepared transaction have kept their rows unchanged. The writes do not
/// spill: PREPARE has limited their size, and this must succeed on a full disk.
Status Transaction::replay_writes(std::string_view entry) {
    ByteReader reader(entry.substr(sizeof(CommandKind)));
    const WriteTransaction written = TRY(WriteTransaction::decode(reader));
    for (std::size_t at = 0; at < written.dropped_indexes.size(); at += 4)
        drop_index_on_commit(load_little<std::uint32_t>(written.dropped_indexes.data() + at));
    for (ByteReader writes(written.writes); !writes.at_end();) {
        const auto [effect, replaces, key, row, bytes] = TRY(read_write(writes));
        if (is_unstamped_journal_key(key)) {
            change_head_ = row;
        } else if (is_unstamped_ledger_head(key)) {
            ledger_head_ = row;
        } else if (effect == WriteEffect::kDelete || effect == WriteEffect::kMove) {
            write_set_->add(key, row, WriteKind::kErase, command_);
        } else {
            write_set_->add(key, row,
                            effect == WriteEffect::kInsertNew ? WriteKind::kInsertNew
                            : effect == WriteEffect::kReplace ? WriteKind::kReplace
                                                              : WriteKind::kReplaceKeepingKeys,
                            command_);
        }
        if (basis_ && replaces && effect != WriteEffect::kInsertNew && !TRY(basis_->has_row(key)))
            basis_->note_row(key, *replaces);
    }
    return {};
}

}  // namespace aerolith
