#include "txn/commit/read_spans.h"

#include <algorithm>

namespace aerolith {

namespace {
constexpr std::size_t kIndexPrefix = 4;
bool same_index(const KeySpan& a, const KeySpan& b) {
    return a.start.compare(0, kIndexPrefix, b.start, 0, kIndexPrefix) == 0;
}

/// Merges each of the sorted `spans` into its predecessor if `joins` holds for the two.
void join_spans(std::vector<KeySpan>& spans, const auto& joins) {
    std::size_t kept = 0;
    for (std::size_t i = 1; i < spans.size(); ++i) {
        if (joins(spans[kept], spans[i])) {
            spans[kept].end = std::max(spans[kept].end, spans[i].end);
        } else {
            if (++kept != i) spans[kept] = std::move(spans[i]);
        }
    }
    if (!spans.empty()) spans.resize(kept + 1);
}
}  // namespace

void ReadSpans::add_key(std::string_view key) {
    std::string end(key);
    end += '\0';
    add(key, end);
}

void ReadSpans::add(std::string_view start, std::string_view end) {
    if (start >= end) return;
    std::lock_guard lock(mutex_);
    if (!spans_.empty() && spans_.back().end == start) {
        spans_.back().end = end;
        return;
    }
    spans_.push_back({std::string(start), std::string(end)});
    if (spans_.size() > kMaxSpans) coarsen();
}

void ReadSpans::add_all(const ReadSpans& other) {
    for (const KeySpan& span : other.spans_) add(span.start, span.end);
}

void ReadSpans::coarsen() {
    std::sort(spans_.begin(), spans_.end(),
              [](const KeySpan& a, const KeySpan& b) { return a.start < b.start; });
    join_spans(spans_, same_index);
}

void ReadSpans::settle() {
    std::lock_guard lock(mutex_);
    // This runs after every statement, so most ranges are already in order.
    const auto added = std::ranges::is_sorted_until(spans_, {}, &KeySpan::start);
    std::ranges::sort(added, spans_.end(), {}, &KeySpan::start);
    std::ranges::inplace_merge(spans_, added, {}, &KeySpan::start);
    join_spans(spans_, [](const KeySpan& a, const KeySpan& b) { return b.start <= a.end; });
}

std::unique_ptr<ReadSpans> ReadSpans::settled_copy() const {
    auto copy = std::make_unique<ReadSpans>();
    std::unique_lock lock(mutex_);
    copy->spans_ = spans_;
    lock.unlock();
    copy->settle();
    return copy;
}

bool ReadSpans::touches(std::string_view first, std::string_view last) const {
    auto after = std::upper_bound(
        spans_.begin(), spans_.end(), last,
        [](std::string_view wanted, const KeySpan& span) { return wanted < span.start; });
    return after != spans_.begin() && std::prev(after)->end > first;
}

bool ReadSpans::touches_unsettled(std::string_view first, std::string_view last) {
    const std::lock_guard lock(mutex_);
    return std::ranges::any_of(
        spans_, [&](const KeySpan& span) { return span.start <= last && span.end > first; });
}

Status TrackingCursor::next(KeyValueBatch& batch, std::size_t max_rows) {
    TRY(base_->next(batch, max_rows));
    if (batch.empty()) {
        spans_.add(rest_.start, rest_.end);
        rest_.start = rest_.end;
    } else if (direction_ == Direction::kForward) {
        std::string after(batch.key(batch.size() - 1));
        after += '\0';
        spans_.add(rest_.start, after);
        rest_.start = std::move(after);
    } else {
        std::string from(batch.key(batch.size() - 1));
        spans_.add(from, rest_.end);
        rest_.end = std::move(from);
    }
    return {};
}

}  // namespace aerolith
