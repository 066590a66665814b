// The Transaction methods that buffer writes.
#include "cluster/commands/write_transaction.h"
#include "cluster/shards/shard_map.h"
#include "common/assert.h"
#include "txn/byzantine/commit_basis.h"
#include "txn/gateway/locked_row_cache.h"
#include "txn/transaction.h"
#include "txn/transaction_manager.h"
#include "txn/write_observer.h"
#include "txn/writes/key_size.h"
#include "txn/writes/storage_meter.h"
#include "txn/writes/write_set.h"

namespace aerolith {

Status Transaction::ensure_writable() {
    ASSERT(active_);
    if (options_.read_only) {
        return Error(SqlState::kReadOnlySqlTransaction, "cannot write in a read-only transaction");
    }
    if (!write_set_) {
        write_set_ = std::make_unique<WriteSet>();
        (void)transaction_id();
    }
    session_.write_bytes_.store(write_bytes(), std::memory_order_relaxed);
    return bound_memory();
}

Status Transaction::bound_memory() {
    const std::size_t bytes =
        (write_set_ ? write_set_->spillable_bytes() : 0) + (basis_ ? basis_->spillable_bytes() : 0);
    return memory_.grow_to(bytes) ? Status() : spill();
}

Status Transaction::spill() {
    const Pause pause = yielding_pause(&session_.cancel_);
    SpillSpace& space = *spill_space();
    if (basis_) TRY(basis_->spill(space, pause));
    if (write_set_) TRY(write_set_->spill(space, pause));
    memory_.release();
    return write_set_ ? write_set_->merge_if_due(pause) : Status();
}

/// Returns the meter if it measures the writes of the session's transaction, or else nullptr.
static StorageMeter* active_meter(const SessionSlot& session) {
    StorageMeter* meter = session.storage_meter;
    return meter && meter->is_active ? meter : nullptr;
}

/// Returns the size of the version that a write to `key` replaces, or nullopt if finding it takes a read.
static Result<std::optional<std::size_t>> replaced_bytes(
    std::string_view key, const WriteSet& writes, const PrefetchedVersions::Version* locked) {
    using Size = std::optional<std::size_t>;
    RowBuffer row;
    if (const auto own = TRY(writes.find(key, UINT32_MAX, row)))
        return Size(own->deleted ? 0 : key.size() + row.view().size());
    if (!locked) return Size();
    return Size(locked->found && !locked->deleted ? key.size() + locked->row.size() : 0);
}

Status Transaction::put(std::string_view key, std::string_view row, PutKind kind) {
    TRY(ensure_writable());
    if (kind == PutKind::kShare) [[unlikely]] {
        ASSERT(savepoints_.empty() && !basis_);
        append_write(shares_, {WriteEffect::kShare, std::nullopt, key, row, {}});
        return {};
    }
    TRY(check_key_size(key, kMaxStoredKeyBytes));
    if (session_.observer) TRY(session_.observer->before_write(key));
    if (row.size() > WriteBuffer::kMaxRowBytes) {
        return error(SqlState::kProgramLimitExceeded, "row is too big: size {}, maximum size {}",
                     row.size(), WriteBuffer::kMaxRowBytes);
    }
    if (StorageMeter* meter = active_meter(session_)) {
        std::optional<std::size_t> replaced = 0;
        if (kind == PutKind::kReplace)
            replaced =
                TRY(replaced_bytes(key, *write_set_, find_locked(key, LockedRowCache::kForever)));
        TRY(meter->record(*this, key, key.size() + row.size(), replaced));
    }
    write_set_->add(key, row,
                    kind == PutKind::kInsertNew ? WriteKind::kInsertNew
                    : locked_for_update(key)    ? WriteKind::kReplace
                                                : WriteKind::kReplaceKeepingKeys,
                    command_);
    return {};
}

Status Transaction::put_run(KeySpan span, std::unique_ptr<SortedRun> rows) {
    TRY(ensure_writable());
    if (StorageMeter* meter = active_meter(session_)) {
        const Pause pause = yielding_pause(&session_.cancel_);
        std::size_t bytes = 0, count = 0;
        TRY(rows->read([&](std::string_view key, std::string_view row) {
            bytes += key.size() + row.size();
            return ++count % 4096 == 0 ? pause() : Status();
        }));
        TRY(meter->add(*this, load_big<std::uint32_t>(span.start.data()), bytes));
    }
    if (basis_) basis_->note_new_span(span);
    write_set_->add_run(std::move(span), std::move(rows), command_);
    return {};
}

Status Transaction::erase(std::string_view key, std::string_view moved_to) {
    TRY(ensure_writable());
    if (session_.observer) TRY(session_.observer->before_write(key));
    if (StorageMeter* meter = active_meter(session_))
        TRY(meter->record(
            *this, key, 0,
            TRY(replaced_bytes(key, *write_set_, find_locked(key, LockedRowCache::kForever)))));
    write_set_->add(key, moved_to, WriteKind::kErase, command_);
    return {};
}

void Transaction::drop_index_on_commit(std::uint32_t index_id) {
    dropped_indexes_.push_back(index_id);
    if (StorageMeter* meter = active_meter(session_)) meter->drop(index_id);
}

std::size_t Transaction::write_bytes() const {
    return write_set_ ? write_set_->bytes() + write_set_->spilled_bytes() : 0;
}

std::size_t Transaction::write_memory_bytes() const {
    return write_set_ ? write_set_->bytes() : 0;
}

SpillSpace* Transaction::spill_space() const {
    return manager_.options_.spill;
}

bool Transaction::has_written_in(const KeySpan& span) const {
    return write_set_ && write_set_->has_key_in(span);
}

bool Transaction::changes_catalog() const {
    KeySpan catalog;
    append_big(catalog.end, kPreparedIndexId);
    return has_written_in(catalog);
}

std::vector<std::string> Transaction::catalog_keys() const {
    return write_set_ ? write_set_->catalog_keys() : std::vector<std::string>();
}

}  // namespace aerolith
