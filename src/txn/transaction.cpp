#include "txn/transaction.h"

#include <algorithm>

#include "cluster/shards/shard_map.h"
#include "common/assert.h"
#include "common/tenant_registry.h"
#include "storage/mvcc/mvcc_store.h"
#include "storage/segments/segment_store.h"
#include "txn/byzantine/commit_basis.h"
#include "txn/commit/commit_manager.h"
#include "txn/commit/read_spans.h"
#include "txn/gateway/commit_groups.h"
#include "txn/gateway/group_locks.h"
#include "txn/gateway/locked_row_cache.h"
#include "txn/locks/lock_manager.h"
#include "txn/transaction_manager.h"
#include "txn/writes/merged_cursor.h"
#include "txn/writes/storage_meter.h"
#include "txn/writes/write_set.h"

namespace aerolith {

Transaction::Transaction(TransactionManager& manager, SessionSlot& session,
                         TransactionOptions options)
    : manager_(manager), session_(session), options_(options), memory_(manager.write_memory_) {
    if (manager.commits_.needs_conditions()) basis_ = std::make_unique<CommitBasis>();
}

Transaction::~Transaction() {
    rollback();
}

Status Transaction::set_options(TransactionOptions options) {
    if (has_snapshot_ && options.isolation != options_.isolation) {
        return Error(SqlState::kActiveSqlTransaction,
                     "SET TRANSACTION ISOLATION LEVEL must be called before any query");
    }
    options_ = options;
    // A transaction block starts with a savepoint, before its modes are set.
    if (!has_snapshot_ && savepoints_.size() == 1)
        savepoints_.front().read_only = options.read_only;
    session_.isolation_.store(static_cast<std::uint8_t>(options.isolation),
                              std::memory_order_relaxed);
    return {};
}

Result<Snapshot> Transaction::begin_statement(std::optional<Timestamp> newest) {
    return start_statement(false, newest);
}

Result<Snapshot> Transaction::begin_recent_statement() {
    return start_statement(true, std::nullopt);
}

Result<Snapshot> Transaction::start_statement(bool recent, std::optional<Timestamp> newest) {
    ++command_;
    may_miss_commits_ = false;
    if (!snapshot_fixed_) TRY(take_snapshot(recent, newest));
    // Without its locks, a table may have been rewritten, and the new version lacks this transaction's writes.
    if (write_set_) TRY(manager_.locks_.check_not_lost(session_.locks_, session_.cancel_));
    if (basis_ && write_set_ && !snapshot_fixed_) TRY(basis_->check_tables(manager_.store_));
    if (write_set_ && write_set_->has_spilled())
        TRY(write_set_->merge_if_due(yielding_pause(&session_.cancel_)));
    snapshot_.visible_before = command_;
    return snapshot_;
}

Result<Timestamp> Transaction::begin_serializable() {
    CommitManager& commits = manager_.commits_;
    ssi_.reset();
    read_spans_.reset();
    auto reads = std::make_unique<ReadSpans>();
    if (!commits.uses_ssi()) {
        const Timestamp snapshot =
            TRY(commits.begin_serializable(session_.locks_, session_.cancel_));
        if (!stays_read_only()) read_spans_ = std::move(reads);
        return snapshot;
    }
    const SsiMode mode = is_deferrable()     ? SsiMode::kDeferrable
                         : stays_read_only() ? SsiMode::kReadOnly
                                             : SsiMode::kReadWrite;
    auto ssi = TRY(commits.begin_ssi(session_.locks_, mode, *reads, session_.cancel_));
    if (is_deferrable()) return ssi->snapshot();
    read_spans_ = std::move(reads);
    ssi_ = std::move(ssi);
    return ssi_->snapshot();
}

Result<Timestamp> Transaction::newest_snapshot(bool recent) {
    if (options_.isolation == IsolationLevel::kSerializable) return begin_serializable();
    CommitManager& commits = manager_.commits_;
    const std::optional<Timestamp> here = recent ? commits.recent() : std::nullopt;
    return here ? *here : commits.snapshot(session_.cancel_);
}

Status Transaction::take_snapshot(bool recent, std::optional<Timestamp> newest) {
    const bool serializable = options_.isolation == IsolationLevel::kSerializable;
    if (serializable) newest.reset();
    if (CommitGroups* groups = manager_.rows().groups(); groups && recent && !serializable) {
        TRY(newest_snapshot(recent));  // waits if the node knows no leader
        newest = groups->rows().follower_snapshot(session_.cancel_);
    }
    for (;; newest.reset()) {
        snapshot_.timestamp = newest ? *newest : TRY(newest_snapshot(recent));
        if (publish_oldest_snapshot()) break;
        if (serializable) manager_.commits_.end_serializable(session_.locks_, snapshot_.timestamp);
    }
    has_snapshot_ = true;
    snapshot_fixed_ = options_.isolation != IsolationLevel::kReadCommitted;
    if (serializable) serializable_since_ = snapshot_.timestamp;
    return {};
}

bool Transaction::publish_oldest_snapshot() {
    Timestamp oldest = snapshot_.timestamp;
    for (Timestamp pinned : pinned_) oldest = std::min(oldest, pinned);
    return manager_.protect(session_, oldest, snapshot_.timestamp);
}

Snapshot Transaction::advance_command() {
    snapshot_.visible_before = ++command_;
    return snapshot_;
}

static Error too_old() {
    return Error(SqlState::kSnapshotTooOld,
                 "timestamp is older than the row versions that are kept")
        .hint(
            "Row versions are kept for ten minutes by default. To keep them longer, use ALTER "
            "TABLE ... SET (retention = ...).");
}

Status Transaction::protect_past(Timestamp moment, HistoryScope reach) {
    TRY(manager_.commits_.close(moment, session_.cancel_));
    Timestamp oldest = has_snapshot_ ? std::min(moment, snapshot_.timestamp) : moment;
    for (Timestamp pinned : pinned_) oldest = std::min(oldest, pinned);
    if (!manager_.protect_past(session_, oldest, moment, reach)) {
        (void)publish_oldest_snapshot();
        return too_old();
    }
    reads_retained_ = reads_retained_ || moment < manager_.store_.horizon();
    return {};
}

Status Transaction::check_kept(const Snapshot& snapshot, std::string_view key) const {
    if (reads_retained_ && snapshot.timestamp < manager_.store_.horizon_of(key)) [[unlikely]]
        return too_old();
    if (manager_.store_.is_purged(key, snapshot.timestamp)) [[unlikely]]
        return too_old();
    // Only the leaders of commit groups check reads.
    if (is_provisional(snapshot) && key < GroupLayout::kFirstKey) [[unlikely]]
        return read_restart();
    return {};
}

Result<PastSnapshot> Transaction::past_snapshot_at(Timestamp timestamp) {
    TRY(protect_past(timestamp, HistoryScope::kRetainedTables));
    PastSnapshot past(new Snapshot{timestamp, 0}, {this});
    pin(*past);
    return past;
}

void UnpinSnapshot::operator()(const Snapshot* snapshot) const {
    transaction->unpin(*snapshot);
    delete snapshot;
}

Result<Snapshot> Transaction::snapshot_as_of(Timestamp timestamp, HistoryScope reach) {
    if (write_set_) {
        return Error(
            SqlState::kActiveSqlTransaction,
            "cannot read at a past timestamp in a transaction that has already written data");
    }
    TRY(protect_past(timestamp, reach));
    // Reads of the past conflict with nothing, but earlier reads and open cursors must still be validated.
    if (ssi_ && pinned_.empty() && read_spans_->settled_copy()->spans().empty()) ssi_.reset();
    snapshot_.timestamp = timestamp;
    has_snapshot_ = true;
    snapshot_fixed_ = options_.isolation != IsolationLevel::kReadCommitted;
    return snapshot_;
}

void Transaction::pin(const Snapshot& snapshot) {
    pinned_.push_back(snapshot.timestamp);
}

void Transaction::unpin(const Snapshot& snapshot) {
    auto found = std::find(pinned_.begin(), pinned_.end(), snapshot.timestamp);
    if (found == pinned_.end()) return;
    pinned_.erase(found);
    if (active_) (void)publish_oldest_snapshot();
}

Result<bool> Transaction::get(const Snapshot& snapshot, std::string_view key, RowBuffer& out,
                              ReadBatcher* batcher, std::span<const std::string_view> next_keys) {
    TRY(check_kept(snapshot, key));
    if (read_spans_ && !(batcher && batcher->is_dry_run())) read_spans_->add_key(key);
    if (write_set_) {
        if (const auto own = TRY(write_set_->find(key, snapshot.visible_before, out)))
            return !own->deleted;
    }
    if (point_row_.at == snapshot.timestamp && point_row_.key == key) {
        if (point_row_.row) out.assign(*point_row_.row);
        return point_row_.row.has_value();
    }
    const ReadTime time = read_time(snapshot);
    if (const auto* locked = find_locked(key, time.ticket ? LockedRowCache::kForever : time.at);
        locked && !basis_ && locked->found && locked->commit <= snapshot.timestamp) {
        if (!locked->deleted) out.assign(locked->row);
        return !locked->deleted;
    }
    return manager_.rows_.get(key, time, out, session_.cancel_, batcher, next_keys);
}

Result<std::unique_ptr<ScanCursor>> Transaction::scan(const Snapshot& snapshot, KeySpan span,
                                                      Direction direction, const ScanHints& hints) {
    TRY(check_kept(snapshot, span.start));
    std::unique_ptr<ScanCursor> cursor =
        manager_.rows_.scan(span, read_time(snapshot), direction, session_.cancel_, hints);
    if (write_set_) {
        cursor = std::make_unique<MergedCursor>(std::move(cursor), *write_set_, span, direction,
                                                snapshot.visible_before);
    }
    if (read_spans_ && !(hints.batcher && hints.batcher->is_dry_run())) {
        cursor = std::make_unique<TrackingCursor>(std::move(cursor), *read_spans_, std::move(span),
                                                  direction);
    }
    return cursor;
}

const PrefetchedVersions::Version* Transaction::find_locked(std::string_view key,
                                                            Timestamp snapshot) const {
    return group_locks_ ? group_locks_->rows().find(key, snapshot) : nullptr;
}

Status Transaction::note_read(const Snapshot& snapshot, const KeySpan& span) {
    if (is_provisional(snapshot)) return read_restart();
    if (read_spans_) read_spans_->add(span.start, span.end);
    return check_kept(snapshot, span.start);
}

void Transaction::note_key_read(std::string_view key) {
    if (read_spans_) read_spans_->add_key(key);
}

Status Transaction::scan_own_writes(
    const Snapshot& snapshot, const KeySpan& span,
    const std::function<Status(std::string_view key, std::optional<std::string_view> row)>& each) {
    if (!write_set_) return {};
    Status visited;
    TRY(write_set_->scan(span, Direction::kForward, snapshot.visible_before,
                         [&](std::string_view key, std::optional<std::string_view> row) {
                             visited = each(key, row);
                             return visited.ok();
                         }));
    return visited;
}

SegmentPiece Transaction::first_piece(const Snapshot& snapshot, const SegmentRequest& request,
                                      const KeySpan& span) {
    if (!check_kept(snapshot, span.start).ok()) return {span};
    SegmentPiece piece = manager_.rows_.first_piece(request, span, read_time(snapshot));
    if (has_written_in(piece.span)) piece.cursor.reset();
    if (piece.cursor && read_spans_) read_spans_->add(piece.span.start, piece.span.end);
    return piece;
}

void Transaction::missed_segments(const SegmentRequest& request, const KeySpan& span,
                                  std::size_t rows) {
    // Do not build segments for a span that this transaction is about to change.
    if (!has_written_in(span)) manager_.rows_.missed_segments(request, span, rows);
}

Result<std::vector<KeySpan>> Transaction::divide(const KeySpan& span, std::size_t parts,
                                                 Timestamp at) {
    return manager_.rows_.divide(span, parts, session_.cancel_, at);
}

void Transaction::begin_guarded_reads() {
    if (!read_spans_ || session_.is_repeating) return;
    ASSERT(!reads_before_);
    reads_before_ = std::exchange(read_spans_, std::make_unique<ReadSpans>());
}

void Transaction::end_guarded_reads(bool guarded) {
    if (!reads_before_) return;
    std::unique_ptr<ReadSpans> since = std::exchange(read_spans_, std::move(reads_before_));
    if (!guarded) read_spans_->add_all(*since);
}

Result<LatestVersion> Transaction::latest(std::string_view key, RowBuffer& out) {
    return own_or_committed(key, out, find_locked(key, LockedRowCache::kForever));
}

PrefetchedVersions Transaction::prefetch_latest(std::span<const std::string_view> keys) {
    if (!manager_.rows_.groups()) return {};
    std::vector<std::string_view> unknown;
    for (const std::string_view key : keys)
        if (!find_locked(key, LockedRowCache::kForever)) unknown.push_back(key);
    return manager_.rows_.prefetch_latest(unknown, history_needed(), session_.cancel_);
}

Result<LatestVersion> Transaction::latest(std::string_view key, RowBuffer& out,
                                          const PrefetchedVersions& prefetched) {
    const PrefetchedVersions::Version* known = prefetched.find(key);
    // A prefetched row can be older than the version that its lock has noted.
    if (!known || (basis_ && known->found && !known->deleted)) return latest(key, out);
    return own_or_committed(key, out, known);
}

Result<LatestVersion> Transaction::own_or_committed(std::string_view key, RowBuffer& out,
                                                    const PrefetchedVersions::Version* known) {
    if (session_.is_repeating) note_key_read(key);
    LatestVersion version;
    if (write_set_) {
        if (const auto own = TRY(write_set_->find(key, UINT32_MAX, out))) {
            version.source = LatestVersion::Source::kOwn;
            version.deleted = own->deleted;
            version.command = own->command;
            return version;
        }
    }
    MvccStore::Version committed;
    if (known) {
        committed = {known->found, known->deleted, known->commit};
        out.assign(known->row);
    } else {
        committed = TRY(manager_.rows_.latest(key, history_needed(), out, session_.cancel_));
    }
    if (!committed.found) return version;
    version.source = LatestVersion::Source::kCommitted;
    version.deleted = committed.deleted;
    version.commit = committed.commit;
    return version;
}

Result<LatestVersion> Transaction::follow(const Snapshot& snapshot, std::string_view key,
                                          RowBuffer& out) {
    using enum LatestVersion::Source;
    if (write_set_ && TRY(write_set_->find(key, snapshot.visible_before, out)))
        return latest(key, out);
    MvccStore::Version committed;
    // The cache has no key that was reused after the transaction's snapshot.
    if (const auto* locked = find_locked(key, LockedRowCache::kForever);
        locked && snapshot.timestamp >= snapshot_.timestamp) {
        committed = {locked->found, locked->deleted, locked->commit};
        out.assign(locked->row);
    } else {
        committed = TRY(manager_.rows_.follow(key, snapshot.timestamp, out, session_.cancel_));
    }
    if (write_set_ && !committed.deleted) {
        if (const auto own = TRY(write_set_->find(key, UINT32_MAX, out)))
            return LatestVersion{kOwn, own->deleted, {}, own->command};
    }
    return LatestVersion{committed.found ? kCommitted : kNone, committed.deleted, committed.commit};
}

Result<bool> Transaction::changed_twice_since(const Snapshot& snapshot, std::string_view key) {
    RowBuffer row;
    const LatestVersion last = TRY(latest(key, row));
    if (last.source != LatestVersion::Source::kOwn) return false;
    const auto earlier = TRY(write_set_->find(key, last.command, row));
    return earlier && !earlier->deleted && earlier->command >= snapshot.visible_before;
}

Result<Snapshot> Transaction::snapshot_with(const LatestVersion& version) {
    const Timestamp moment = std::max(snapshot_.timestamp, version.commit);
    // A large commit is applied in several steps, so wait until it is complete.
    TRY(manager_.commits_.close(moment, session_.cancel_));
    return Snapshot{moment, UINT32_MAX};
}

CommittedRows& Transaction::committed_rows() const {
    return manager_.rows_;
}

Timestamp Transaction::visible() const {
    return manager_.visible();
}

Result<std::optional<LatestVersion>> Transaction::latest_if_cheap(std::string_view key,
                                                                  RowBuffer& out) {
    if (manager_.rows_.is_in_group(key)) return std::optional<LatestVersion>();
    return std::optional(TRY(latest(key, out)));
}

std::size_t Transaction::rows_per_request() const {
    return manager_.rows_.groups() ? 2048 : 64;
}

Result<bool> Transaction::changed_since(const Snapshot& snapshot, std::string_view key) {
    if (manager_.visible() <= snapshot.timestamp ||
        !manager_.rows_.may_have_changed(key, snapshot.timestamp))
        return false;
    if (const Timestamp version = group_locks_ ? group_locks_->locked_version(key) : Timestamp();
        version != Timestamp())
        return version > snapshot.timestamp;
    // A key without a version may have been read from a replica whose history begins after `snapshot`. That does not
    // matter for a row that this transaction has inserted.
    if (const auto* locked = find_locked(key, snapshot.timestamp);
        locked && (locked->found || has_written_in(KeySpan::of_key(key))))
        return locked->found && locked->commit > snapshot.timestamp;
    RowBuffer row;
    MvccStore::Version committed =
        TRY(manager_.rows_.latest(key, snapshot.timestamp, row, session_.cancel_));
    return committed.found && committed.commit > snapshot.timestamp;
}

Result<bool> Transaction::keys_kept_since(const Snapshot& snapshot, std::string_view key) {
    return manager_.rows_.keys_kept_since(key, snapshot.timestamp, session_.cancel_);
}

SavepointId Transaction::savepoint() {
    savepoints_.push_back({next_savepoint_, write_set_ ? write_set_->position() : 0,
                           session_.locks_.position(), dropped_indexes_.size(),
                           basis_ ? basis_->position() : 0, options_.read_only,
                           change_log_ ? change_log_->mark() : ChangeLog::Mark(),
                           ledger_log_ ? ledger_log_->mark() : ChangeLog::Mark(),
                           group_locks_ ? group_locks_->position() : 0});
    if (session_.storage_meter) session_.storage_meter->newest_savepoint = next_savepoint_;
    return next_savepoint_++;
}

std::vector<Transaction::SavepointMark>::iterator Transaction::find_savepoint(SavepointId id) {
    auto found = std::find_if(savepoints_.begin(), savepoints_.end(),
                              [&](const SavepointMark& mark) { return mark.id == id; });
    ASSERT(found != savepoints_.end());
    return found;
}

void Transaction::rollback_to(SavepointId savepoint) {
    auto mark = find_savepoint(savepoint);
    if (write_set_) write_set_->undo_after(mark->undo_position);
    manager_.locks_.release_after(session_.locks_, mark->lock_position);
    if (group_locks_) group_locks_->release_after(mark->group_lock_position);
    if (basis_) basis_->undo_after(mark->basis_position);
    if (change_log_) change_log_->undo_after(mark->changes);
    if (ledger_log_) ledger_log_->undo_after(mark->ledger);
    if (session_.storage_meter) session_.storage_meter->roll_back_to(savepoint);
    recording_ = {};
    dropped_indexes_.resize(mark->dropped_indexes);
    options_.read_only = mark->read_only;
    savepoints_.erase(std::next(mark), savepoints_.end());
}

void Transaction::release(SavepointId savepoint) {
    const auto mark = find_savepoint(savepoint);
    options_.read_only = mark->read_only;
    savepoints_.erase(mark, savepoints_.end());
}

TransactionId Transaction::transaction_id() {
    if (session_.locks_.transaction_id() == 0)
        session_.locks_.set_transaction_id(manager_.next_transaction_id());
    return session_.locks_.transaction_id();
}

std::optional<TransactionId> Transaction::transaction_id_if_assigned() const {
    TransactionId id = session_.locks_.transaction_id();
    return id == 0 ? std::optional<TransactionId>() : id;
}

void Transaction::rollback() {
    if (!active_) return;
    unregister_reads();
    finish();
}

void Transaction::unregister_reads() {
    if (ssi_) ssi_->withdraw();
}

bool Transaction::must_track_reads() const {
    return read_spans_ && !(ssi_ && ssi_->is_safe() && stays_read_only());
}

void Transaction::finish() {
    active_ = false;
    ssi_.reset();
    if (serializable_since_)
        manager_.commits_.end_serializable(session_.locks_, *serializable_since_);
    group_locks_.reset();
    manager_.locks_.end_transaction(session_.locks_);
    session_.locks_.set_transaction_id(0);
    session_.locks_.private_objects.clear();
    session_.oldest_snapshot_.store(SessionSlot::kNoSnapshot, std::memory_order_release);
    session_.transaction_start_micros_.store(0, std::memory_order_relaxed);
    session_.write_bytes_.store(0, std::memory_order_relaxed);
    if (write_set_)
        count_usage(&TenantUsage::bytes_written, write_set_->content_bytes(WriteSet::Part::kAll));
    if (session_.storage_meter) session_.storage_meter->end_transaction();
    savepoints_.clear();
    write_set_.reset();
    change_log_.reset();
    ledger_log_.reset();
    read_spans_.reset();
    reads_before_.reset();
    point_row_ = {};
    if (basis_) basis_ = std::make_unique<CommitBasis>();
    memory_.release();
}

}  // namespace aerolith
