// How a transaction turns its writes into a commit request.
#include <span>

#include "cluster/commands/write_transaction.h"
#include "cluster/shards/shard_map.h"
#include "common/assert.h"
#include "common/result.h"
#include "runtime/pacing.h"
#include "runtime/wait.h"
#include "storage/cache/index_summary.h"
#include "storage/mvcc/journal_keys.h"
#include "storage/mvcc/ledger_keys.h"
#include "storage/mvcc/mvcc_store.h"
#include "storage/spill/spill_space.h"
#include "storage/timestamp.h"
#include "txn/byzantine/commit_basis.h"
#include "txn/commit/commit_manager.h"
#include "txn/commit/index_set.h"
#include "txn/commit/read_spans.h"
#include "txn/commit/recent_commits.h"
#include "txn/commit/written_keys.h"
#include "txn/coordinator/commit_coordinator.h"
#include "txn/gateway/commit_groups.h"
#include "txn/transaction.h"
#include "txn/transaction_manager.h"
#include "txn/writes/write_set.h"

namespace aerolith {
namespace {

/// Returns true if `store` has a version of a user table's key in `reads` that was committed in (snapshot, visible]. The
/// search is bounded and local to this node, so false proves nothing. REQUIRES: ReadSpans::settle() has been called.
Result<bool> find_overwritten_read(MvccStore& store, const ReadSpans& reads, Timestamp snapshot,
                                   Timestamp visible) {
    // The search repeats after each statement, so it must cost less than the statement's round trip to the leader.
    constexpr int kMaxSteps = 128, kStepsPerSeek = 8;
    const auto is_new = [&](Timestamp commit) { return commit > snapshot && commit <= visible; };
    int steps = 0;
    RowBuffer row;
    for (const KeySpan& span : reads.spans()) {
        if (++steps > kMaxSteps) break;
        if (span.start.size() < sizeof(std::uint32_t) ||
            load_big<std::uint32_t>(span.start.data()) < kFirstUserIndexId ||
            !store.may_have_changed(span.start, snapshot))
            continue;
        steps += kStepsPerSeek;
        if (span.end == span.start + '\0') {  // one key, which the row cache is likely to have
            if (is_new(TRY(store.latest(span.start, row)).commit)) return true;
            continue;
        }
        const auto rows = store.engine().iterate_newer(span.start, span.end, snapshot.value);
        for (rows->seek(span.start); rows->valid() && ++steps <= kMaxSteps; rows->next())
            if (is_new({rows->stamped_value().stamp})) return true;
        TRY(rows->status());
    }
    return false;
}

Status apply_local_writes(std::string_view writes, Timestamp commit, MvccStore& store) {
    // A replica holds the mutex throughout a large commit, and other sessions need this thread.
    while (!store.apply_mutex().try_lock()) (void)pause_for(std::chrono::microseconds(200));
    const std::lock_guard lock(store.apply_mutex(), std::adopt_lock);
    ApplyBatch batch(store, false);
    TRY(for_each_write(writes, [&](WriteEffect effect, std::string_view key, std::string_view row) {
        return batch.write(effect, key, row, commit);
    }));
    return batch.commit();
}

/// Writes the rows of temporary tables (local_index_ids.h) to the store, without the log. Skips the indexes `dropped`.
/// Cannot be cancelled, and may have written some of the rows after an error.
/// REQUIRES: `commit` is above all snapshots that the session has had.
Status commit_local_writes(const WriteSet& writes, std::span<const std::uint32_t> dropped,
                           Timestamp commit, MvccStore& store) {
    constexpr std::size_t kBatchBytes = 64u << 10;
    const Pause pause = yielding_pause(nullptr);
    std::string encoded;
    TRY(writes.for_each_final(
        WriteSet::Part::kRows,
        [&](WriteEffect effect, std::string_view key, std::string_view row) -> Status {
            if (key < kFirstLocalKey || std::ranges::count(dropped, index_of_key(key)) > 0)
                return {};
            append_write(encoded, {effect, std::nullopt, key, row, {}});
            if (encoded.size() < kBatchBytes) return {};
            TRY(apply_local_writes(std::exchange(encoded, {}), commit, store));
            return pause();
        }));
    return encoded.empty() ? Status() : apply_local_writes(encoded, commit, store);
}

Status for_each_committed(const WriteSet& writes, WriteSet::Part part, const CommitBasis* basis,
                          const CommittedRows& rows, const WriteVisitor& visit) {
    return writes.for_each_final(
        part, [&](WriteEffect effect, std::string_view key, std::string_view row) -> Status {
            if (rows.is_local(key)) return {};
            EncodedWrite write{effect, std::nullopt, key, row, {}};
            if (basis) write.replaces = TRY(basis->replaced_by(effect, key));
            return visit(write);
        });
}

}  // namespace

Status Transaction::commit(const CommitOptions& options) {
    ASSERT(active_);
    if (session_.is_repeating) {
        rollback();
        return not_supported("committing a transaction of another node");
    }
    if (has_contradicted_reads_) {
        rollback();
        return no_serial_order();
    }
    const bool to_say = write_set_ || !dropped_indexes_.empty() || !options.notifications.empty();
    Status result = to_say ? commit_writes(options) : commit_reads();
    if (CommitGroups* groups = manager_.rows().groups(); groups && to_say)
        groups->rows().require_visible();
    finish();
    return result;
}

Status Transaction::commit_writes(const CommitOptions& options) {
    CommitGroups* groups = manager_.rows_.groups();
    bool has_local_rows = false;
    // An index that is dropped needs no rows, which spares ON COMMIT DROP the request for a timestamp.
    if (groups) {
        SpanSet local;
        local.add({std::string(kFirstLocalKey), keys_of_index(UINT32_MAX - 1).end});
        for (const std::uint32_t index : dropped_indexes_) local.remove(keys_of_index(index));
        has_local_rows =
            std::ranges::any_of(local, [&](const KeySpan& span) { return has_written_in(span); });
    }
    if (!has_local_rows) return propose_writes(options);
    // Byzantine mode has no oracle, and only a commit advances its time.
    if (basis_) TRY(commit_barrier({}));
    const Timestamp commit = TRY(manager_.commits_.snapshot(session_.cancel_));
    TRY(propose_writes(options));
    Status stored = commit_local_writes(*write_set_, dropped_indexes_, commit, manager_.store_);
    if (stored.ok()) return {};
    // The tables are now inconsistent, and end with the session.
    return Error(stored.error().state(),
                 "terminating connection because its temporary tables could not be written")
        .detail(fmt::format("{}. The other changes of the transaction are committed.",
                            stored.error().message()))
        .severity(Severity::kFatal);
}

Status Transaction::commit_reads() {
    if (group_locks_) TRY(group_locks_->confirm());
    return ssi_ ? ssi_->commit_reads() : Status();
}

Result<bool> Transaction::precheck_commit() {
    constexpr std::size_t kMaxWrites = 256;
    if (!read_spans_ || snapshot_.timestamp != serializable_since_ || !must_track_reads() ||
        (write_set_ && (write_set_->has_spilled() || write_set_->count() > kMaxWrites)))
        return false;
    if (!ssi_ && visible() == snapshot_.timestamp) return false;
    std::shared_ptr<WrittenKeys> writes;
    if (write_set_)
        TRY(write_set_->for_each_final(WriteSet::Part::kAll,
                                       [&](WriteEffect, std::string_view key, std::string_view) {
                                           if (!writes) writes = std::make_shared<WrittenKeys>();
                                           writes->add(key);
                                           return Status();
                                       }));
    if (ssi_) return ssi_->check(std::move(writes), SsiEffort::kQuick);
    if (!writes) return false;
    read_spans_->settle();
    if (TRY(find_overwritten_read(manager_.store_, *read_spans_, snapshot_.timestamp, visible())))
        return no_serial_order();
    return false;
}

Status Transaction::check_duplicate(std::string_view key, std::string_view row_key) {
    if (!read_spans_ || !TRY(changed_since(snapshot_, key))) return {};
    read_spans_->settle();
    if (!read_spans_->touches(key) && !read_spans_->touches(row_key)) return {};
    RowBuffer row;
    if (TRY(get({snapshot_.timestamp, UINT32_MAX}, key, row))) return {};
    if (!ssi_ || has_contradicted_reads_) return no_serial_order();
    if (reads_before_) reads_before_->add_key(key);
    // PostgreSQL checks the insert against the readers of the whole index page.
    IndexSet attempted;
    attempted.add(key, key);
    attempted.add(row_key, row_key);
    has_contradicted_reads_ = TRY(ssi_->check(attempted.as_writes(), SsiEffort::kComplete));
    return {};
}

Result<std::string> Transaction::effects(bool with_rows) {
    WriteTransactionBuilder builder(dropped_indexes_);
    if (!write_set_) return builder.take();
    if (write_set_->has_spilled()) TRY(spill());
    const WriteSet::Part part = with_rows ? WriteSet::Part::kAll : WriteSet::Part::kCatalog;
    if (with_rows && write_set_->content_bytes(part) <= manager_.commits_.large_commit_bytes())
        builder.reserve(write_set_->count() + 2, write_set_->content_bytes(part) +
                                                     kJournalPrefixBytes + change_head_.size() +
                                                     kLedgerKeyPrefixBytes + ledger_head_.size());
    TRY(for_each_committed(*write_set_, part, basis_.get(), manager_.rows_,
                           [&](const EncodedWrite& write) {
                               builder.add(write);
                               return Status();
                           }));
    // The head stays in the log entry of a large commit, because its key is completed when the entry is applied.
    if (!change_head_.empty())
        builder.add(WriteEffect::kInsertNew,
                    unstamped_journal_key(kSystemGroup, JournalKind::kChanges), change_head_);
    if (!ledger_head_.empty())
        builder.add({WriteEffect::kInsertNew,
                     std::nullopt,
                     ledger_key(session_.locks_.database, LedgerRow::kHead),
                     ledger_head_,
                     {}});
    std::string entry = builder.take();
    entry += shares_;
    return entry;
}

Status Transaction::propose_writes(const CommitOptions& options) {
    TRY(manager_.admit_commit(*this));
    if (write_set_ && ends_prepared_.empty()) {
        // A small transaction beside the session's own may have locked a row that all tenants need, such as the OID
        // counter.
        constexpr std::size_t kMaxUnpacedBytes = 256;
        const std::size_t bytes = write_set_->content_bytes(WriteSet::Part::kAll);
        if (session_.process_id() != 0 || bytes > kMaxUnpacedBytes) TRY(pace_commit(bytes));
    }
    TRY(seal_changes(options.synchronous));
    CommitRequest request;
    const bool is_large =
        write_set_ &&
        write_set_->content_bytes(WriteSet::Part::kRows) > manager_.commits_.large_commit_bytes() &&
        (!manager_.rows_.groups() ||
         has_written_in({keys_of_index(kPreparedIndexId).start, std::string(kFirstLocalKey)}));
    request.entry = TRY(effects(!is_large));
    // Without a change of the catalog, such an index was created by this transaction, and has no rows anywhere.
    const auto is_local = [&](std::uint32_t index) {
        return manager_.rows_.is_local(keys_of_index(index).start);
    };
    const bool has_effects = is_large || !TRY(writes_of(request.entry)).empty() ||
                             !std::ranges::all_of(dropped_indexes_, is_local);
    if (is_large) {
        request.large_writes = [this](const WriteVisitor& visit) {
            return for_each_committed(*write_set_, WriteSet::Part::kRows, basis_.get(),
                                      manager_.rows_, visit);
        };
    } else if (!has_effects && options.notifications.empty()) {
        return commit_reads();
    }
    TRY(manager_.store_.engine().health());
    // They are one write, which must fit into a message.
    constexpr std::size_t kMaxNotificationBytes = 64u << 20;
    if (manager_.rows_.groups() && options.notifications.size() > kMaxNotificationBytes)
        return Error(SqlState::kProgramLimitExceeded, "too many notifications in one transaction")
            .detail("In a cluster, the notifications of a transaction cannot exceed 64 MB.")
            .hint("Send them in several transactions.");
    if (!options.notifications.empty())
        append_write(request.entry,
                     {WriteEffect::kInsertNew,
                      std::nullopt,
                      unstamped_journal_key(kSystemGroup, JournalKind::kNotifications),
                      options.notifications,
                      {}});
    // Notifications need not survive a crash, which also ends the sessions that listen.
    request.sync = options.synchronous && has_effects;
    request.lends_thread = options.lends_thread && !is_large;
    request.snapshot = ssi_ ? ssi_->snapshot() : snapshot_.timestamp;
    request.cancel = &session_.cancel_;
    request.log_index = &log_index_;
    request.role = session_.login_role;
    request.observer = session_.observer;
    request.prepares = prepares_;
    request.ends_prepared = ends_prepared_;
    // Validation assumes that all reads used one snapshot.
    if (has_effects && serializable_since_ && snapshot_.timestamp != *serializable_since_)
        return not_supported("writing in a serializable transaction after AS OF SYSTEM TIME")
            .hint("Read the past in a separate transaction.");
    if (read_spans_) {
        read_spans_->settle();
        request.read_spans = read_spans_.get();
    } else if (has_effects && options_.isolation == IsolationLevel::kSerializable &&
               has_snapshot_ && !serializable_since_) {
        // Conflicts with the reads at an imported snapshot are not tracked.
        return not_supported("writing in a serializable transaction with an imported snapshot")
            .hint("Use REPEATABLE READ, or do not run SET TRANSACTION SNAPSHOT.");
    }
    std::optional<CommitConditions> conditions;
    if (basis_) {
        conditions = TRY(basis_->conditions(write_set_.get(), request.read_spans,
                                            snapshot_.timestamp, manager_.rows_, session_.cancel_));
        request.conditions = &*conditions;
    }
    CommitGroups* groups = manager_.rows_.groups();
    if (!groups) return manager_.commits_.commit(session_.locks_, std::move(request));
    if (!basis_ && changes_catalog()) TRY(recall_catalog_leases());
    return coordinate_commit(*groups, group_locks(), session_.locks_, std::move(request));
}

}  // namespace aerolith
