#include "executor/vectors/cached_index.h"

#include <boost/scope_exit.hpp>
#include <boost/unordered/unordered_flat_map.hpp>

#include "common/unmetered.h"
#include "storage/mvcc/mvcc_store.h"
#include "txn/transaction_manager.h"

namespace aerolith {
namespace {

/// Segments without a graph stay below this size, so that copying one takes milliseconds.
constexpr std::size_t kMaxFlatBytes = 4u << 20;

/// Returns the newest commit that has written or deleted a stored key of `span`, and at least `floor`.
Result<Timestamp> newest_stored_commit(MvccStore& store, const KeySpan& span, Timestamp floor,
                                       const std::function<Status()>& check) {
    const auto rows = store.engine().iterate_newer(span.start, span.end, floor.value);
    Timestamp newest = floor;
    std::size_t seen = 0;
    for (rows->seek(span.start); rows->valid(); rows->next()) {
        if (++seen % kVectorSize == 0) TRY(check());
        newest = std::max(newest, TRY(read_version_head(rows->value())).timestamp);
    }
    TRY(rows->status());
    return newest;
}

}  // namespace

CachedIndex::State CachedIndex::catch_up() {
    // The nodes belong to no statement, and an exception would lose the writes that were taken.
    const Unmetered unmetered;
    const std::lock_guard lock(mutex_);
    if (is_synchronizing_) return State::kSynchronizing;
    if (!feed_) return State::kStale;
    const auto writes = feed_->take();
    if (writes && replacements_ == transactions_.store().replacements() && apply(*writes).ok())
        return State::kCurrent;
    feed_.reset();
    return State::kStale;
}

std::optional<VectorSegments> CachedIndex::segments_at(Timestamp at) {
    const std::lock_guard lock(mutex_);
    if (!feed_ || at < valid_from_) return std::nullopt;
    return segments_;
}

Status CachedIndex::apply(const std::vector<WriteFeed::Write>& writes) {
    if (writes.empty()) return {};
    VectorCoder coder(space_);
    const auto added = std::make_shared<VectorSegment>();
    boost::unordered_flat_map<std::string_view, std::uint32_t> live;  // in `added`
    std::vector<std::pair<std::uint32_t, Timestamp>> replaced;        // likewise
    for (const WriteFeed::Write& write : writes) {
        if (const auto earlier = live.find(write.key); earlier != live.end()) {
            replaced.emplace_back(earlier->second, write.commit);
            live.erase(earlier);
        }
        for (const auto& segment : segments_)
            for (const std::uint32_t node : segment->find(write.key))
                if (segment->end_of(node) == VectorSegment::kLive) segment->end(node, write.commit);
        if (!write.row) continue;
        if (const auto code = TRY(coder.of_entry(write.key, *write.row))) {
            live[write.key] = added->size();
            added->add(write.key, *code, write.commit);
        }
    }
    if (added->size() == 0) return {};
    added->seal();
    for (const auto& [node, commit] : replaced) added->end(node, commit);
    segments_.push_back(added);
    merge_small_segments();
    measure();
    return {};
}

/// Keeps the number of segments logarithmic in the number of nodes that have no graph yet.
void CachedIndex::merge_small_segments() {
    while (segments_.size() > 1) {
        const auto older = segments_.end()[-2], newer = segments_.back();
        if (older->has_graph() || older->size() > 2 * newer->size() ||
            older->bytes() + newer->bytes() > kMaxFlatBytes ||
            std::ranges::count(merging_, older) > 0)
            return;
        segments_.pop_back();
        segments_.back() = SegmentMerge({older, newer}, {}, false).finish();
    }
}

void CachedIndex::measure() {
    std::size_t bytes = 0, unlinked = 0;
    for (const auto& segment : segments_) {
        bytes += segment->bytes();
        if (!segment->has_graph()) unlinked += segment->size();
    }
    bytes_ = bytes;
    unlinked_ = unlinked;
}

Status CachedIndex::read_entries(Timestamp at, const IndexEntryVisitor& visit) const {
    MvccStore& store = transactions_.store();
    const auto cursor = store.scan(space_.span, at, Direction::kForward);
    KeyValueBatch batch;
    batch.read_once();
    do {
        TRY(cursor->next(batch, kVectorSize));
        for (std::size_t i = 0; i < batch.size(); ++i) TRY(visit(batch.key(i), batch.value(i)));
    } while (!batch.empty());
    if (store.horizon_of(space_.span.start) <= at) return {};
    return Error(SqlState::kSnapshotTooOld, "snapshot too old");
}

Status CachedIndex::reconcile(VectorSegments& segments, const IndexEntrySource& entries,
                              Timestamp at, const Limits& limits) const {
    std::vector<std::vector<bool>> is_confirmed;
    for (const auto& segment : segments) is_confirmed.emplace_back(segment->size());
    const auto confirm = [&](std::string_view key, std::string_view code) {
        for (std::size_t i = 0; i < is_confirmed.size(); ++i) {
            for (const std::uint32_t node : segments[i]->find(key)) {
                if (segments[i]->end_of(node) != VectorSegment::kLive ||
                    segments[i]->code(node) != code)
                    continue;
                is_confirmed[i][node] = true;
                return true;
            }
        }
        return false;
    };
    VectorCoder coder(space_);
    std::shared_ptr<VectorSegment> added;
    std::size_t seen = 0;
    TRY(entries([&](std::string_view key, std::string_view value) -> Status {
        if (++seen % kVectorSize == 0) TRY(limits.check());
        const std::optional<std::string_view> code = TRY(coder.of_entry(key, value));
        if (!code || confirm(key, *code)) return {};
        if (!added || added->bytes() > kMaxFlatBytes) {
            if (!limits.fits(kMaxFlatBytes)) return out_of_memory(kMaxFlatBytes);
            added = segments.emplace_back(std::make_shared<VectorSegment>());
        }
        added->add(key, *code, {});
        return {};
    }));
    for (std::size_t i = 0; i < is_confirmed.size(); ++i)
        for (std::uint32_t node = 0; node < segments[i]->size(); ++node)
            if (!is_confirmed[i][node] && segments[i]->end_of(node) == VectorSegment::kLive)
                segments[i]->end(node, at);
    for (std::size_t i = is_confirmed.size(); i < segments.size(); ++i) segments[i]->seal();
    return {};
}

Status CachedIndex::synchronize(Timestamp at, const std::function<VectorSegments()>& saved,
                                const Limits& limits) {
    const Unmetered unmetered;
    std::unique_lock lock(mutex_);
    if (feed_ || is_synchronizing_) return {};
    VectorSegments segments = segments_;
    is_synchronizing_ = true;
    lock.unlock();
    BOOST_SCOPE_EXIT_ALL(&) {
        if (!lock.owns_lock()) lock.lock();
        is_synchronizing_ = false;
        synchronized_.notify_all();
    };
    if (segments.empty()) segments = saved();
    MvccStore& store = transactions_.store();
    const std::uint64_t replacements = store.replacements();
    auto feed = std::make_unique<WriteFeed::Subscription>(store.feed(), space_.span);
    // A write that is both read and queued is applied again, with the same result.
    Timestamp from = std::max(feed->since(), transactions_.visible());
    if (at < from && !store.may_have_changed(space_.span.start, at)) from = at;
    // Commit groups apply only the commits of each key in order, and moved rows can be newer than all local commits.
    if (transactions_.rows().is_in_group(space_.span.start))
        from = TRY(newest_stored_commit(store, space_.span, at, limits.check));
    TRY(reconcile(
        segments, [&](const IndexEntryVisitor& visit) { return read_entries(from, visit); }, from,
        limits));
    lock.lock();
    segments_ = std::move(segments);
    feed_ = std::move(feed);
    replacements_ = replacements;
    valid_from_ = std::max(valid_from_, from);
    measure();
    return {};
}

Status CachedIndex::preload(const IndexEntrySource& entries, const Limits& limits) {
    const Unmetered unmetered;
    VectorSegments segments;
    TRY(reconcile(segments, entries, {}, limits));
    const std::lock_guard lock(mutex_);
    segments_ = std::move(segments);
    measure();
    return {};
}

Result<bool> CachedIndex::merge(const WorkerGroup& workers, const Limits& limits) {
    const Unmetered unmetered;
    const Timestamp horizon = transactions_.oldest_snapshot();
    std::unique_lock lock(mutex_);
    if (!merging_.empty() || is_synchronizing_) return false;
    const DueMerge due = choose_merge(segments_, horizon, space_.options, limits.fits);
    if (due.sources.empty()) return false;
    merging_ = due.sources;
    lock.unlock();
    BOOST_SCOPE_EXIT_ALL(&) {
        if (!lock.owns_lock()) lock.lock();
        merging_.clear();
    };
    SegmentMerge merge(due.sources, horizon, due.extends);
    const std::size_t size = merge.size(), linked = due.extends ? due.sources[0]->size() : 0;
    if (size >= kMinGraphNodes) TRY(merge.link(space_, workers, limits.check));
    lock.lock();
    synchronized_.wait(lock, [this] { return !is_synchronizing_; });
    std::erase_if(segments_,
                  [&](const auto& segment) { return std::ranges::count(merging_, segment) > 0; });
    if (size > 0) segments_.insert(segments_.begin(), merge.finish());
    if (size >= kMinGraphNodes) unsaved_nodes_ += size - linked;
    valid_from_ = std::max(valid_from_, merge.valid_from());
    measure();
    return true;
}

VectorSegments CachedIndex::take_unsaved() {
    constexpr std::size_t kUnsavedDivisor = 8;
    const std::lock_guard lock(mutex_);
    std::size_t nodes = 0;
    for (const auto& segment : segments_) nodes += segment->size();
    if (unsaved_nodes_ <= nodes / kUnsavedDivisor) return {};
    unsaved_nodes_ = 0;
    return segments_;
}

}  // namespace aerolith
