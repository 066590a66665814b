#include "features/changefeeds/feed_run.h"

#include "common/scoped_value.h"
#include "ddl/access/dropped_columns.h"
#include "ddl/alter_table/table_rewrite.h"
#include "features/changefeeds/feed_access.h"
#include "features/support/stream_jobs.h"
#include "replication/feeds/feed_refresh.h"
#include "session/state/session_context.h"
#include "storage/encoding/stored_fields.h"

namespace aerolith {
namespace {

constexpr std::chrono::milliseconds kFeedRound{1000}, kFeedPoll{50};
/// A consumer that fails may not have processed the newest resolved timestamps, so older ones stay valid as cursors.
constexpr std::chrono::seconds kFeedCursorDelay{30};

}  // namespace

Status FeedRun::run() {
    if (slot_.state().confirmed > end_lsn(progress_.position))
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "replication slot \"{}\" was advanced past the position of its changefeed",
                     slot_.state().definition.name);
    reader_ = TRY(read_changes_after(slot_, progress_.position));
    const Timestamp limit = feed_.until.value_or(Timestamp{UINT64_MAX});
    for (;;) {
        if (progress_.scan_from) TRY(scan());
        TRY(session_.restart_transaction());
        const bool is_last = progress_.position >= limit;
        TRY(checkpoint(is_last));
        if (is_last) return {};
        TRY(follow(limit));
    }
}

Status FeedRun::scan() {
    TRY(session_.restart_transaction());
    Transaction& transaction = session_.transaction();
    const auto scan_at_position = [&]() -> Status {
        const PastSnapshot past = TRY(transaction.past_snapshot_at(progress_.position));
        return scan_at(*past);
    };
    Status scanned = scan_at_position();
    if (scanned.ok() || scanned.error().state() != SqlState::kSnapshotTooOld) return scanned;
    // The scan continues at the present. The changes until then correct the rows that were already sent.
    const Timestamp now = transaction.snapshot().timestamp;
    const PastSnapshot present = TRY(transaction.past_snapshot_at(now));
    while (progress_.position < now) TRY(follow(now));
    TRY(save_progress());
    return scan_at(*present);
}

Status FeedRun::scan_at(const Snapshot& snapshot) {
    const CatalogPtr catalog = TRY(session_.catalog_state().at(snapshot.timestamp));
    FeedEncoder encoder(feed_, session_, session_.process().use,
                        std::bind_front(&FeedRun::add, this));
    encoder.begin(snapshot.timestamp, std::nullopt);
    for (const RelationPtr& leaf : TRY(feed_leaves(feed_, *catalog))) {
        KeySpan span = KeySpan::of_prefix(index_prefix(leaf->storage));
        if (leaf->oid < progress_.scan_table) continue;
        if (!progress_.scan_only.empty() && std::ranges::count(progress_.scan_only, leaf->oid) == 0)
            continue;
        if (span.contains(*progress_.scan_from)) span.start = *progress_.scan_from;
        TRY(scan_rows(leaf, std::move(span), snapshot, session_.transaction(), session_.eval(),
                      [&](const Chunk& rows, const std::string_view* keys) -> Status {
                          TRY(encode({leaf->oid, catalog},
                                     [&] { return encoder.encode_scanned(leaf, rows, catalog); }));
                          if (!next_save_.passed()) return {};
                          TRY(deliver());
                          progress_.scan_table = leaf->oid;
                          progress_.scan_from = std::string(keys[rows.size - 1]) + '\0';
                          return save_progress();
                      }));
    }
    TRY(deliver());
    progress_.scan_from.reset();
    progress_.scan_only.clear();
    return save_progress();
}

Status FeedRun::follow(Timestamp limit) {
    FeedEncoder encoder(feed_, session_, session_.process().use,
                        std::bind_front(&FeedRun::add, this));
    const Deadline end = Deadline::after(feed_.resolved_millis > 0
                                             ? std::min(kFeedRound, Millis(feed_.resolved_millis))
                                             : kFeedRound);
    Timestamp reached = progress_.position;
    std::vector<Oid> stale;
    do {
        if (const StreamTransaction* transaction = TRY(reader_->next_transaction(limit))) {
            // A schema change can stop the feed, which should then have delivered everything before it.
            if (transaction->changed_catalog) {
                if (!batch_.empty()) TRY(deliver());
                progress_.position = reached;
            }
            reached = transaction->commit;
            stale = TRY(encode_transaction(*transaction, encoder));
            continue;
        }
        reached = std::clamp(reader_->resolved(), reached, limit);
        if (reached == limit || (!batch_.empty() && !sink_.prefers_large_batches())) break;
        TRY(reader_->wait(kFeedPoll));
    } while (stale.empty() && !end.passed());
    TRY(deliver());
    if (!stale.empty()) schedule_scan(stale);
    progress_.position = reached;
    progress_.error.clear();
    return {};
}

void FeedRun::schedule_scan(std::span<const Oid> leaves) {
    const bool scans_all = progress_.scan_from && progress_.scan_only.empty();
    if (!scans_all)
        progress_.scan_only.insert(progress_.scan_only.end(), leaves.begin(), leaves.end());
    progress_.scan_from.emplace();
    progress_.scan_table = kInvalidOid;
}

Result<std::vector<Oid>> FeedRun::encode_transaction(const StreamTransaction& transaction,
                                                     FeedEncoder& encoder) {
    encoder.begin(transaction.commit, transaction.xid);
    std::optional<FeedRefresh> refresh;
    if (transaction.changed_catalog)
        refresh.emplace(feed_, reader_->catalog(), TRY(feed_leaves(feed_, *reader_->catalog())));
    while (const StreamChange* change = TRY(reader_->next_change())) {
        TRY(session_.eval().check_interrupts());
        TRY(encode({change->table ? change->table->oid : kInvalidOid, reader_->catalog()},
                   [&] { return encoder.encode(*change, reader_->catalog()); }));
        if (refresh) refresh->observe(*change, reader_->catalog());
    }
    if (!refresh) return std::vector<Oid>();
    const std::vector<RelationPtr> leaves = TRY(feed_leaves(feed_, *reader_->catalog()));
    TRY(session_.refresh_catalog());
    for (const FeedTable& entry : feed_.tables)
        if (!reader_->catalog()->relation(entry.rows.table) &&
            !session_.catalog().relation(entry.rows.table))
            return error(SqlState::kUndefinedTable,
                         "the table of changefeed topic \"{}\" was dropped", entry.topic);
    return refresh->finish(transaction, *reader_->catalog(), leaves, encoder);
}

Status FeedRun::encode(Source source, const std::function<Status()>& work) {
    const ScopedValue current(source_, std::move(source));
    Status encoded = work();
    if (encoded.ok()) return {};
    // The error of a filter can quote a row, so it needs the same privileges as a message.
    sources_.insert(source_);
    TRY(check_access());
    return encoded;
}

Status FeedRun::check_access() {
    // The new snapshot includes every REVOKE that committed before one of the changes.
    TRY(session_.transaction().begin_statement());
    TRY(session_.refresh_catalog());
    TRY(check_feed_access(feed_, session_));
    for (const auto& [table, then] : sources_)
        TRY(disclose_dropped_columns(ValueExit::kHistory, table, *then, session_));
    return {};
}

Status FeedRun::add(FeedMessage message) {
    constexpr std::size_t kSmallBatchBytes = 512 << 10, kLargeBatchBytes = 16 << 20;
    if (source_.second) sources_.insert(source_);
    batch_bytes_ += message.value.size();
    batch_.push_back(std::move(message));
    return batch_bytes_ < (sink_.prefers_large_batches() ? kLargeBatchBytes : kSmallBatchBytes)
               ? Status()
               : deliver();
}

Status FeedRun::deliver() {
    TRY(check_access());
    if (batch_.empty()) return {};
    if (job_) TRY(check_job_runs(*job_, session_));
    TRY(sink_.write(batch_));
    if (job_) job_->shown().advance(batch_.size());
    progress_.messages += std::ssize(batch_);
    progress_.error.clear();
    batch_.clear();
    sources_.clear();
    batch_bytes_ = 0;
    return {};
}

Status FeedRun::save_progress() {
    next_save_ = Deadline::after(kFeedRound);
    return job_ ? save_stream_progress(*job_, session_, encode_stored_fields(progress_)) : Status();
}

Status FeedRun::checkpoint(bool is_last) {
    const Timestamp position = progress_.position;
    const bool sends_resolved = feed_.resolved_millis > 0 && (is_last || next_resolved_.passed());
    if (!sends_resolved && !next_save_.passed()) return {};
    // Saving first ensures that no change is repeated after a resolved timestamp that covers it.
    TRY(save_progress());
    if (feed_.resolved_millis == 0) return slot_.confirm(end_lsn(position));
    if (sends_resolved) {
        for (const FeedTable& entry : feed_.tables)
            batch_.push_back({FeedMessage::Kind::kWholeTopic, entry.topic, std::nullopt,
                              fmt::format(R"({{"resolved":"{}","ts_ms":{}}})", position.value,
                                          position.wall_micros() / 1000)});
        TRY(deliver());
        next_resolved_ = Deadline::after(Millis(feed_.resolved_millis));
        cursors_.emplace_back(Deadline::after(kFeedCursorDelay), position);
    }
    Lsn released = 0;
    for (; !cursors_.empty() && cursors_.front().first.passed(); cursors_.pop_front())
        released = end_lsn(cursors_.front().second);
    return released > 0 ? slot_.confirm(released) : Status();
}

}  // namespace aerolith
