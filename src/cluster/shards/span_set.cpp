#include "cluster/shards/span_set.h"

#include <algorithm>

namespace aerolith {

std::vector<SpanField>::const_iterator SpanSet::first_ending_after(std::string_view key) const {
    return std::ranges::partition_point(spans_,
                                        [&](const KeySpan& span) { return span.end <= key; });
}

void SpanSet::add(KeySpan span) {
    if (span.start >= span.end) return;
    const auto first = std::ranges::lower_bound(spans_, span.start, {}, &KeySpan::end);
    const auto last = std::ranges::upper_bound(spans_, span.end, {}, &KeySpan::start);
    if (first != last) {
        span.start = std::min(span.start, first->start);
        span.end = std::max(span.end, std::prev(last)->end);
    }
    spans_.insert(spans_.erase(first, last), {std::move(span)});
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
    for (const KeySpan& span : other) remove(span);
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
