#include "cluster/shards/span_set.h"

#include <algorithm>
#include <utility>

namespace aerolith {

std::vector<SpanField>::const_iterator SpanSet::first_ending_after(std::string_view key) const {
    return std::ranges::partition_point(spans_,
                                        [&](const KeySpan& span) { return span.end <= key; });
}

bool SpanSet::is_ordered() const {
    for (std::size_t i = 0; i < spans_.size(); ++i)
        if (spans_[i].start >= spans_[i].end || (i > 0 && spans_[i - 1].end >= spans_[i].start))
            return false;
    return true;
}

bool SpanSet::covers_all(const SpanSet& other) const {
    return std::ranges::all_of(other, [this](const KeySpan& span) { return covers(span); });
}

void SpanSet::add(KeySpan span) {
    if (span.start >= span.end) return;
    if (empty() || spans_.back().end < span.start) return spans_.push_back({std::move(span)});
    const auto first = std::ranges::lower_bound(spans_, span.start, {}, &KeySpan::end);
    const auto last = std::ranges::upper_bound(spans_, span.end, {}, &KeySpan::start);
    if (first != last) {
        span.start = std::min(span.start, first->start);
        span.end = std::max(span.end, std::prev(last)->end);
    }
    spans_.insert(spans_.erase(first, last), {std::move(span)});
}

void SpanSet::add_all(const SpanSet& other) {
    auto next = other.begin();
    for (KeySpan& span : std::exchange(spans_, {})) {
        for (; next != other.end() && next->start < span.start; ++next) add(*next);
        add(std::move(span));
    }
    for (; next != other.end(); ++next) add(*next);
}

void SpanSet::remove(const KeySpan& span) {
    if (!first_within(span)) return;
    const auto first = first_ending_after(span.start);
    const auto last = std::ranges::lower_bound(spans_, span.end, {}, &KeySpan::start);
    KeySpan before{first->start, span.start}, after{span.end, std::prev(last)->end};
    spans_.erase(first, last);
    add(std::move(before));
    add(std::move(after));
}

void SpanSet::remove(const SpanSet& other) {
    for (KeySpan& rest : std::exchange(spans_, {})) {
        while (const std::optional<KeySpan> gap = other.first_within(rest))
            add({std::exchange(rest.start, gap->end), gap->start});
        add(std::move(rest));
    }
}

bool SpanSet::contains(std::string_view key) const {
    const auto found = first_ending_after(key);
    return found != end() && found->start <= key;
}

bool SpanSet::covers(const KeySpan& span) const {
    const auto found = first_ending_after(span.start);
    return span.start >= span.end ||
           (found != end() && found->start <= span.start && found->end >= span.end);
}

std::optional<KeySpan> SpanSet::first_within(const KeySpan& span) const {
    const auto found = first_ending_after(span.start);
    if (span.start >= span.end || found == end() || found->start >= span.end) return std::nullopt;
    return KeySpan{std::max(found->start, span.start), std::min(found->end, span.end)};
}

}  // namespace aerolith
