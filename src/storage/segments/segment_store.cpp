#include "storage/segments/segment_store.h"

namespace aerolith {
namespace {

/// Rows that the scans of a table have to miss until a build is worth it.
constexpr std::size_t kRowsWorthBuilding = 16384;
/// Fewer are read about as fast from the rows.
constexpr std::size_t kRowsWorthMissing = 256;
/// A scan has a segment built anew when its delta has one change for so many rows; writers stop
/// paying for it at one for so many. A short one counts as if it had a quarter of the most rows.
constexpr std::size_t kRowsPerChangeWorn = 16, kRowsPerChangeDropped = 4;
/// A segment that was read since makes no room: scans of more than fits would only drive out what
/// they need next.
constexpr std::int64_t kIdleNanos = 60'000'000'000;
constexpr std::size_t kMostWishes = 1024;

bool overlap(const KeySpan& left, const KeySpan& right) {
    return (right.end.empty() || left.start < right.end) && right.start < left.end;
}

bool outgrows(Delta::Size delta, std::size_t rows, std::size_t rows_per_change,
              const SegmentSizes& sizes) {
    return delta.changes * rows_per_change > std::max(rows, sizes.rows / 4) ||
           delta.bytes * rows_per_change > sizes.bytes;
}

}  // namespace

void SegmentStore::enable(SegmentOptions options, Clock& clock, std::function<void()> wake) {
    options_ = options;
    clock_ = &clock;
    wake_ = std::move(wake);
}

SegmentStore::Entries::iterator SegmentStore::first_behind(std::string_view key) {
    const auto next = entries_.upper_bound(key);
    if (next == entries_.begin()) return next;
    return key < std::prev(next)->second.segment->span().end ? std::prev(next) : next;
}

SegmentStore::Entries::iterator SegmentStore::drop(Entries::iterator entry) {
    bytes_ -= entry->second.segment->bytes();
    return entries_.erase(entry);
}

void SegmentStore::drop_overlapping(const KeySpan& span) {
    auto entry = first_behind(span.start);
    while (entry != entries_.end() && overlap(entry->second.segment->span(), span))
        entry = drop(entry);
}

void SegmentStore::note(std::span<const RowChange> changes) {
    for (const RowChange& change : changes) {
        std::lock_guard lock(mutex_);
        if (entries_.empty() && builds_.empty()) return;
        auto takes = [&, &sizes = options_.sizes](Delta& delta, std::size_t rows) {
            return change.row.size() < sizes.bytes &&
                   !outgrows(delta.add(change), rows, kRowsPerChangeDropped, sizes);
        };
        for (Build& build : builds_) {
            if (build.delta && build.span.contains(change.key) &&
                !takes(*build.delta, options_.sizes.rows))
                build.delta = nullptr;
        }
        const auto found = first_behind(change.key);
        if (found != entries_.end() && found->first <= change.key &&
            !takes(*found->second.delta, found->second.segment->rows()))
            drop(found);
    }
}

void SegmentStore::forget(const KeySpan& span) {
    std::lock_guard lock(mutex_);
    drop_overlapping(span);
    for (Build& build : builds_)
        if (overlap(build.span, span)) build.delta = nullptr;
    std::erase_if(wishes_, [&](const auto& wish) { return overlap(wish.second.span, span); });
}

bool SegmentStore::is_worn(const Entry& entry) const {
    return outgrows(entry.delta->size(), entry.segment->rows(), kRowsPerChangeWorn, options_.sizes);
}

SegmentPiece SegmentStore::first_piece(const SegmentRequest& request, const KeySpan& span,
                                       Timestamp at) {
    if (options_.memory_bytes == 0) return {span};
    const SegmentUse use = request.use == SegmentUse::kAuto ? options_.automatic : request.use;
    if (use == SegmentUse::kOff) {
        forget(request.table);
        return {span};
    }
    std::unique_lock lock(mutex_);
    auto found = first_behind(span.start);
    auto is_found = [&] { return found != entries_.end() && found->first <= span.start; };
    if (is_found() && found->second.segment->shape() != *request.shape) found = drop(found);
    if (!is_found()) {
        KeySpan gap = span;
        if (found != entries_.end()) gap.end = std::min(gap.end, found->first);
        if (use != SegmentUse::kOn || !build(lock, gap, request.shape)) return {std::move(gap)};
        found = first_behind(span.start);
    }
    Entry& entry = found->second;
    SegmentPiece piece{{span.start, std::min(span.end, entry.segment->span().end)}};
    if (at < entry.segment->newest()) return piece;
    entry.used_at = clock_->monotonic_nanos();
    ++entry.scans;
    if (is_worn(entry) && add_wish(request, entry.segment->span(), kRowsWorthBuilding)) wake_();
    SegmentPtr segment = entry.segment;
    std::shared_ptr<Delta> delta = entry.delta;
    lock.unlock();
    piece.cursor.emplace(std::move(segment), std::move(delta), piece.span, at);
    return piece;
}

void SegmentStore::missed(const SegmentRequest& request, const KeySpan& span, std::size_t rows) {
    if (options_.memory_bytes == 0 || request.use == SegmentUse::kOff || rows < kRowsWorthMissing)
        return;
    std::lock_guard lock(mutex_);
    if (add_wish(request, span, rows)) wake_();
}

bool SegmentStore::add_wish(const SegmentRequest& request, const KeySpan& span, std::size_t rows) {
    if (wishes_.size() >= kMostWishes && !wishes_.contains(request.table.start))
        wishes_.erase(wishes_.begin());
    Wish& wish = wishes_.try_emplace(request.table.start, Wish{request, span}).first->second;
    wish.request = request;
    wish.span = {std::min(wish.span.start, span.start), std::max(wish.span.end, span.end)};
    wish.rows += rows;
    return wish.rows >= kRowsWorthBuilding;
}

bool SegmentStore::build_next() {
    std::unique_lock lock(mutex_);
    const auto found = std::ranges::find_if(
        wishes_, [](const auto& wish) { return wish.second.rows >= kRowsWorthBuilding; });
    if (found == wishes_.end()) return false;
    Wish wish = std::move(wishes_.extract(found).mapped());
    KeySpan span{wish.span.start, wish.request.table.end};
    auto is_good = [&](const Entry& entry) {
        return entry.segment->shape() == *wish.request.shape && !is_worn(entry);
    };
    auto next = first_behind(span.start);
    for (; next != entries_.end() && next->first <= span.start && is_good(next->second); ++next)
        span.start = next->second.segment->span().end;
    if (span.start >= wish.span.end) return true;
    if (next != entries_.end() && next->first <= span.start) span.start = next++->first;
    if (next != entries_.end()) span.end = std::min(span.end, next->first);
    const std::optional<std::string> end = build(lock, span, wish.request.shape);
    if (end && *end < wish.span.end) add_wish(wish.request, {*end, wish.span.end}, wish.rows);
    return true;
}

bool SegmentStore::make_room() {
    while (bytes_ + (builds_.size() + 1) * options_.sizes.bytes > options_.memory_bytes) {
        const auto oldest = std::ranges::min_element(
            entries_, {}, [](const auto& entry) { return entry.second.used_at; });
        if (oldest == entries_.end() ||
            clock_->monotonic_nanos() - oldest->second.used_at < kIdleNanos)
            return false;
        drop(oldest);
    }
    return true;
}

std::optional<std::string> SegmentStore::build(std::unique_lock<std::mutex>& lock,
                                               const KeySpan& span, RowShapePtr shape) {
    if (!make_room()) return std::nullopt;
    const auto build = builds_.insert(builds_.end(), {span, std::make_shared<Delta>()});
    lock.unlock();
    // What is wrong with a row, the scan that reads it will say.
    Result<SegmentPtr> built = Segment::build(rows_, span, std::move(shape), options_.sizes);
    lock.lock();
    std::shared_ptr<Delta> delta = std::move(build->delta);
    builds_.erase(build);
    if (!built.ok() || !delta) return std::nullopt;
    const SegmentPtr& segment = *built;
    drop_overlapping(segment->span());
    bytes_ += segment->bytes();
    entries_[span.start] = {segment, std::move(delta), clock_->monotonic_nanos()};
    return segment->span().end;
}

std::vector<SegmentStore::Line> SegmentStore::list() const {
    std::lock_guard lock(mutex_);
    std::vector<Line> lines;
    for (const auto& [start, entry] : entries_) {
        const Delta::Size delta = entry.delta->size();
        lines.push_back({entry.segment->span(), entry.segment->rows(),
                         entry.segment->bytes() + delta.bytes, delta.changes, entry.scans});
    }
    return lines;
}

std::size_t SegmentStore::bytes() const {
    std::lock_guard lock(mutex_);
    return bytes_;
}

}  // namespace aerolith
