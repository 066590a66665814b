#include "storage/mvcc/mvcc_store.h"

#include <algorithm>

#include "common/assert.h"
#include "common/fast_paths.h"
#include "storage/cache/row_cache.h"
#include "storage/cache/state_cache.h"
#include "storage/encoding/key_reuse.h"
#include "storage/mvcc/change_tracker.h"
#include "storage/mvcc/clone_store.h"
#include "storage/mvcc/deleted_ranges.h"
#include "storage/mvcc/garbage_collector.h"
#include "storage/mvcc/history_reader.h"
#include "storage/mvcc/journal_keys.h"
#include "storage/mvcc/ledger_keys.h"
#include "storage/mvcc/newest_writes.h"
#include "storage/mvcc/staged_commit.h"
#include "storage/mvcc/write_feed.h"
#include "storage/segments/segment_store.h"
#include "storage/segments/watched_store.h"

namespace aerolith {
namespace {

/// The history of a key that is a prefix of others would be sorted among theirs, where HistoryReader misses it.
bool has_prefix_free_keys(const std::vector<RowChange>& changes) {
    std::vector<std::string_view> keys;
    for (const RowChange& change : changes) keys.push_back(change.key);
    std::ranges::sort(keys);
    return std::ranges::adjacent_find(keys, [](std::string_view key, std::string_view next) {
               return next.size() > key.size() && next.starts_with(key);
           }) == keys.end();
}

void raise_to(std::atomic<std::uint64_t>& greatest, Timestamp to) {
    std::uint64_t old = greatest.load();
    while (old < to.value && !greatest.compare_exchange_weak(old, to.value)) {
    }
}

void update_row_cache(RowCache& cache, std::span<const RowChange> changes) {
    for (const RowChange& change : changes) {
        char head[VersionHead::kBytes];
        VersionHead{change.commit, change.deleted, change.keeps_keys}.store(head);
        cache.written(change.key, {head, sizeof head}, change.row);
    }
}

}  // namespace

MvccStore::MvccStore(std::unique_ptr<OrderedStore> engine, std::function<void()> sync_log,
                     std::size_t row_cache_bytes)
    : sync_log_(std::move(sync_log)),
      engine_(std::make_unique<CloneStore>(std::move(engine), horizon_)),
      rows_(std::make_unique<RowCache>(*engine_, row_cache_bytes)),
      segments_(std::make_unique<SegmentStore>(*engine_)),
      deleted_(std::make_unique<DeletedRanges>(*engine_)),
      newest_writes_(std::make_unique<NewestWrites>()),
      garbage_(std::make_unique<GarbageCollector>(
          clones(), [this](std::uint32_t index) { return horizon_.target_of(index); })),
      states_(std::make_unique<StateCache>()),
      watched_(watch_store(*engine_, *states_, *segments_,
                           [this](const KeySpan& span) {
                               ++rewrites_;
                               newest_writes_->invalidate();
                               invalidate_rows(span);
                           })),
      watch_(std::make_unique<ChangeTracker>()),
      feed_(std::make_unique<WriteFeed>()) {
    engine_->set_hooks({std::bind_front(&MvccStore::is_garbage, this), sync_log_});
}

MvccStore::~MvccStore() = default;

CloneStore& MvccStore::clones() {
    return static_cast<CloneStore&>(*engine_);
}

bool MvccStore::is_garbage(Family family, std::string_view key, std::string_view value) {
    const Result<VersionHead> head = read_version_head(value);
    if (head.ok() && family == Family::kRows && is_journal_key(key))
        return horizon_.allow_removal(journal_horizon_index(journal_kind_of(key)),
                                      journal_expiry(journal_kind_of(key), head->timestamp));
    if (!head.ok() || !(family == Family::kHistory || (family == Family::kRows && head->deleted)) ||
        !horizon_.allow_removal(index_of_key(key), head->timestamp))
        return false;
    if (family == Family::kRows) raise_to(collected_of(key), head->timestamp);
    return true;
}

std::atomic<std::uint64_t>& MvccStore::collected_of(std::string_view key) {
    return collected_[index_of_key(key) % collected_.size()];
}

Result<bool> MvccStore::scan_written(const KeySpan& span, Timestamp since, Timestamp at,
                                     const ChangeVisitor& each) {
    // Create the iterator before the check: it still sees any tombstone that is collected afterwards.
    const auto rows = engine_->iterate_newer(span.start, span.end, since.value);
    if (collected_of(span.start).load() > since.value) return false;
    RowBuffer older;
    for (rows->seek(span.start); rows->valid(); rows->next()) {
        const VersionHead head = TRY(read_version_head(rows->value()));
        if (head.timestamp <= since) continue;
        std::optional<std::string_view> row;
        if (head.timestamp > at) {
            if (TRY(get(rows->key(), at, older))) row = older.view();
        } else if (!head.deleted) {
            row = rows->value().substr(VersionHead::kBytes);
        }
        if (!each(rows->key(), row)) return false;
    }
    TRY(rows->status());
    return true;
}

void MvccStore::invalidate_rows(const KeySpan& span) {
    rows_->invalidate_rows(span);
    segments_->invalidate_rows(span);
    deleted_->invalidate(span);
    feed_->invalidate(span);
}

std::size_t MvccStore::row_cache_bytes() const {
    return rows_->bytes();
}

Result<bool> MvccStore::get(std::string_view key, Timestamp at, RowBuffer& out,
                            std::span<const std::string_view> next_keys) {
    if (!TRY(rows_->get(key, out.bytes(), Caching::kKeep, next_keys))) return false;
    VersionHead head = TRY(read_version_head(out.bytes()));
    if (head.timestamp <= at) [[likely]] {
        out.set_from_bytes(VersionHead::kBytes);
        return !head.deleted;
    }
    HistoryReader history(*engine_);
    std::string_view row;
    if (!TRY(history.get(key, at, row))) return false;
    out.assign(row);
    return true;
}

Result<MvccStore::Version> MvccStore::latest(std::string_view key, RowBuffer& out) {
    if (!TRY(rows_->get(key, out.bytes()))) return Version{};
    VersionHead head = TRY(read_version_head(out.bytes()));
    out.set_from_bytes(VersionHead::kBytes);
    return Version{true, head.deleted, head.timestamp};
}

// Walks back from the newest version to the one that is visible at `since`. The last removal that it meets is the first
// one after `since`.
Result<MvccStore::Version> MvccStore::follow(std::string_view key, Timestamp since,
                                             RowBuffer& out) {
    Version result = TRY(latest(key, out));
    if (!result.found || result.commit <= since ||
        (is_enabled(FastPath::kUnchangedIndex) && !newest_writes_->may_have_removed(key, since)))
        return result;
    // The start of the next newer version and, if that version removed a row, the row's destination.
    Timestamp next = result.commit;
    std::optional<std::string> moved_to(result.deleted ? out.view() : key_reuse_note(out.view()));
    std::string first(key);
    append_history_suffix(first, Timestamp{next.value - 1});
    const std::string end = prefix_end(key);
    const auto history = engine_->iterate(Family::kHistory, first, end);
    for (history->seek(first); history->valid(); history->next()) {
        const VersionHead head = TRY(read_version_head(history->value()));
        if (head.timestamp <= since || history->key().size() < first.size()) break;
        const std::string_view content = history->value().substr(VersionHead::kBytes);
        if (head.deleted) {  // the forwarding entry of the version just visited
            out.assign(content);
            continue;
        }
        if (head.timestamp != next) moved_to = "";  // a tombstone was overwritten
        if (moved_to) {
            result = {true, true, head.timestamp};
            out.assign(*moved_to);
        }
        next = {~load_big<std::uint64_t>(history->key().data() + key.size())};
        moved_to = key_reuse_note(content);
    }
    TRY(history->status());
    return result;
}

bool MvccStore::may_have_changed(std::string_view key, Timestamp snapshot) const {
    if (!is_enabled(FastPath::kUnchangedIndex) || newest_writes_->may_have_changed(key, snapshot))
        return true;
    count_hit(FastPath::kUnchangedIndex);
    return false;
}

void MvccStore::expect_unordered_commits() {
    newest_writes_->disable();
    clones().expect_several_logs();
}

Result<bool> MvccStore::keys_kept_since(std::string_view key, Timestamp at) {
    std::string newest;
    if (!TRY(rows_->get(key, newest))) return false;
    VersionHead head = TRY(read_version_head(newest));
    if (head.timestamp <= at) return true;
    if (!head.keeps_keys) return false;
    std::string first(key), end(key);
    append_history_suffix(first, Timestamp{UINT64_MAX});
    append_history_suffix(end, at);
    std::unique_ptr<StoreIterator> between = engine_->iterate(Family::kHistory, first, end);
    for (between->seek(first); between->valid(); between->next()) {
        if (!TRY(read_version_head(between->value())).keeps_keys) return false;
    }
    TRY(between->status());
    return true;
}

Result<std::vector<KeySpan>> MvccStore::divide(const KeySpan& span, std::size_t parts) {
    if (span.start >= span.end) return std::vector<KeySpan>{span};
    std::vector<KeySpan> spans;
    std::string start = span.start;
    for (std::string& cut : TRY(engine_->split_keys(Family::kRows, span.start, span.end, parts))) {
        spans.push_back({std::move(start), cut});
        start = std::move(cut);
    }
    spans.push_back({std::move(start), span.end});
    return spans;
}

Timestamp MvccStore::horizon_of(std::string_view key) const {
    return key.size() < sizeof(std::uint32_t) ? horizon()
                                              : horizon_of(load_big<std::uint32_t>(key.data()));
}

Status MvccStore::collect_garbage(std::string_view prefix, std::atomic<bool>* cancelled) {
    std::string end = prefix_end(prefix);
    TRY(engine_->compact(Family::kHistory, prefix, end, cancelled));
    return engine_->compact(Family::kRows, prefix, end, cancelled);
}

ApplyBatch::ApplyBatch(MvccStore& store, bool several)
    : store_(store), batch_(store.engine_->new_batch()), several_(several) {}

ApplyBatch::~ApplyBatch() = default;

// Ingested rows are durable immediately, so the log must be durable first. So must all earlier writes, which ingest()
// flushes; otherwise log replay would write them over the new rows.
Status ApplyBatch::ingest(const StagedCommit& staged, Timestamp commit) {
    DEBUG_ASSERT(!several_);
    if (store_.sync_log_) store_.sync_log_();
    for (const KeySpan& span : staged.spans) {
        store_.newest_writes_->note(span.start, commit);
        store_.newest_writes_->note_removal(span.start, commit);
    }
    SegmentStore::Write announced(*store_.segments_, {}, staged.spans);
    TRY(announced.begin(false));
    TRY(store_.engine_->ingest(staged.id, commit.value));
    store_.feed_->advance(commit);
    for (const KeySpan& span : staged.spans) {
        store_.invalidate_rows(span);
        const auto differs = std::ranges::mismatch(span.start, span.end).in1;
        store_.watch_->note_row({span.start.begin(), differs}, commit);
    }
    return {};
}

Status ApplyBatch::write(WriteEffect effect, std::string_view key, std::string_view row,
                         Timestamp commit) {
    if (effect == WriteEffect::kShare) [[unlikely]]
        return share(key, row, commit);
    if (key.starts_with(kJournalIndexPrefix)) {
        // Neither the caches nor the commit archive have the rows of journals.
        std::string stored(key);
        if (is_unstamped_journal_key(key)) append_big(stored, commit.value);
        put(Family::kRows, stored, {{commit}, row});
        return {};
    }
    if (is_unstamped_ledger_head(key)) {
        std::string stamped(key);
        append_big(stamped, commit.value);
        return write(effect, arena_.copy(stamped), row, commit);
    }
    store_.watch_->note_row(key, commit);
    store_.newest_writes_->note(key, commit);
    if (effect != WriteEffect::kInsertNew) {
        const bool moves = effect == WriteEffect::kMove;
        if (moves || effect == WriteEffect::kDelete ||
            (effect == WriteEffect::kReplace && key_reuse_note(row)))
            store_.newest_writes_->note_removal(key, commit);
        TRY(supersede(key, commit, moves ? row : std::string_view()));
        garbage_expiry_ = std::min(garbage_expiry_, commit);
    }
    VersionHead head{commit, effect == WriteEffect::kDelete || effect == WriteEffect::kMove,
                     effect == WriteEffect::kReplaceKeepingKeys};
    changes_.push_back({key, row, commit, head.deleted, head.keeps_keys});
    if (several_)
        pending_[key] = {head, row};
    else
        put(Family::kRows, key, {head, row});
    return {};
}

Status ApplyBatch::share(std::string_view key, std::string_view row, Timestamp commit) {
    SharedSpan span = TRY(SharedSpan::decode(key, row));
    store_.watch_->note_row(key.substr(0, sizeof span.source), commit);
    store_.newest_writes_->note(key, commit);
    CloneStore::share(*batch_, span, commit);
    shared_.emplace_back(std::move(span.keys), commit);
    return {};
}

// The commit archive may not have the commits yet that created and superseded the version.
Status ApplyBatch::copy_version(Family family, std::string_view key, std::string_view stored) {
    const VersionHead head = TRY(read_version_head(stored));
    put(family, key, {head, stored.substr(VersionHead::kBytes)});
    if (family == Family::kHistory) {
        if (head.deleted) return {};  // a forwarding entry
        key.remove_suffix(sizeof(std::uint64_t));
        store_.watch_->note_row(key, {~load_big<std::uint64_t>(key.data() + key.size())});
    }
    store_.watch_->note_row(key, head.timestamp);
    return {};
}

Status ApplyBatch::supersede(std::string_view key, Timestamp commit, std::string_view moved_to) {
    if (several_) {
        auto found = pending_.find(key);
        if (found != pending_.end()) {
            if (!found->second.head.deleted) move_to_history(key, found->second, commit, moved_to);
            return {};
        }
    }
    // A snapshot is about to replace the rows of a lost share.
    if (store_.clones().is_lost(key) || !TRY(store_.rows_->get(key, old_value_, Caching::kNoFill)))
        return {};
    VersionHead head = TRY(read_version_head(old_value_));
    // The version is from this same transaction, which was partly persisted before a crash.
    if (head.timestamp == commit) return {};
    if (!head.deleted) {
        std::string_view row = std::string_view(old_value_).substr(VersionHead::kBytes);
        move_to_history(key, {head, several_ ? arena_.copy(row) : row}, commit, moved_to);
    }
    return {};
}

void ApplyBatch::move_to_history(std::string_view key, const Version& old, Timestamp superseded,
                                 std::string_view moved_to) {
    history_key_.assign(key);
    append_history_suffix(history_key_, old.head.timestamp);
    const auto add = [&](const Version& version) {
        if (several_)
            superseded_.emplace_back(arena_.copy(history_key_), version);
        else
            put(Family::kHistory, history_key_, version);
    };
    add({{superseded, false, old.head.keeps_keys}, old.row});
    if (moved_to.empty()) return;
    history_key_ += kForwardingSuffix;
    add({{superseded, true}, moved_to});
}

void ApplyBatch::put(Family family, std::string_view key, const Version& version) {
    char head[VersionHead::kBytes];
    version.head.store(head);
    batch_->put(family, key, {head, sizeof head}, version.row);
}

void ApplyBatch::put_gathered() {
    std::vector<std::pair<std::string_view, Version>> rows(pending_.begin(), pending_.end());
    auto by_key = [](const auto& entry) { return entry.first; };
    std::ranges::sort(rows, {}, by_key);
    std::ranges::sort(superseded_, {}, by_key);
    for (const auto& [key, version] : rows) put(Family::kRows, key, version);
    for (const auto& [key, version] : superseded_) put(Family::kHistory, key, version);
    pending_.clear();
    superseded_.clear();
}

void ApplyBatch::put_watched_state(std::string_view name, std::string_view value, Timestamp after) {
    store_.watch_->note_state(name, value, after);
    put_state(name, value);
}

Result<bool> ApplyBatch::get_state(std::string_view name, std::string& value) const {
    return store_.get_state(name, value);
}

void ApplyBatch::drop_prefix(std::string_view prefix) {
    if (const std::uint32_t index = index_of_key(prefix);
        prefix.size() == sizeof index && store_.clones().shares().next_read_of(index, {})) {
        CloneStore::hide(*batch_, index);
        dropped_.push_back(whole_index(index));
        return;
    }
    erase_span(dropped_for_good_.emplace_back(KeySpan::of_prefix(prefix)));
}

void ApplyBatch::drop_span(const KeySpan& span) {
    ++store_.rewrites_;
    erase_span(span);
}

void ApplyBatch::erase_span(const KeySpan& span) {
    if (several_) {
        // The other versions stay pending: a later transaction of the batch may supersede them.
        const auto is_erased = [&](const auto& entry) { return span.contains(entry.first); };
        boost::unordered::erase_if(pending_, is_erased);
        std::erase_if(superseded_, is_erased);
    }
    batch_->erase_range(Family::kRows, span.start, span.end);
    batch_->erase_range(Family::kHistory, span.start, span.end);
    dropped_.push_back(span);
    garbage_expiry_ = {};
}

Status ApplyBatch::commit() {
    DEBUG_ASSERT(allows_any_keys_ || has_prefix_free_keys(changes_));
    put_gathered();
    for (const auto& [span, commit] : shared_) dropped_.push_back(span);
    std::optional<SegmentStore::Write> announced(std::in_place, *store_.segments_, changes_,
                                                 dropped_);
    TRY(announced->begin(false));
    std::optional<StateCache::Change> change;
    if (std::exchange(changes_cached_state_, false)) change.emplace(*store_.states_);
    TRY(store_.engine_->write(*batch_));
    change.reset();
    store_.segments_->note(changes_);
    store_.feed_->note(changes_);
    store_.deleted_->written(changes_);
    update_row_cache(*store_.rows_, changes_);
    for (const auto& [span, commit] : std::exchange(shared_, {})) store_.feed_->advance(commit);
    for (const KeySpan& span : dropped_) store_.invalidate_rows(span);
    announced.reset();
    // If this fails, a compaction frees the space later.
    for (const KeySpan& span : std::exchange(dropped_for_good_, {}))
        for (const Family family : {Family::kRows, Family::kHistory})
            (void)store_.engine_->drop_files(family, span.start, span.end);
    changes_.clear();
    dropped_.clear();
    batch_ = store_.engine_->new_batch();
    store_.garbage_->note_unflushed(std::exchange(garbage_expiry_, {UINT64_MAX}));
    return {};
}

}  // namespace aerolith
