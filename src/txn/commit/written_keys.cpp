#include "txn/commit/written_keys.h"

#include <algorithm>

#include "storage/encoding/key_value.h"
#include "txn/commit/read_spans.h"

namespace aerolith {

void WrittenKeys::add(std::string_view key) {
    // Among many keys, a long one stands for all that share its prefix. That bounds the memory.
    constexpr std::size_t kExactKeys = 1024, kPrefixBytes = 48;
    std::string_view first = key, last = key;
    std::string after_prefix;
    if (key.size() > kPrefixBytes && spans_.size() >= kExactKeys) {
        first = key.substr(0, kPrefixBytes);
        last = after_prefix = prefix_end(first);
    }
    if (keys_in_last_ < keys_per_span_ && !spans_.empty()) {
        ++keys_in_last_;
        Span& span = spans_.back();
        if (first < span.first) span.first = first;
        if (last > span.last) span.last = last;
        return;
    }
    if (spans_.size() == kMaxSpans) join_neighbours();
    spans_.push_back({std::string(first), std::string(last)});
    keys_in_last_ = 1;
}

bool WrittenKeys::were_read(const ReadSpans& reads) const {
    return std::ranges::any_of(
        spans_, [&](const Span& span) { return reads.touches(span.first, span.last); });
}

bool WrittenKeys::were_read_so_far(ReadSpans& reads) const {
    // Copying and sorting a full read set costs about as much as this many passes over it.
    constexpr std::size_t kMaxPasses = 32;
    if (spans_.size() > kMaxPasses) return were_read(*reads.settled_copy());
    return std::ranges::any_of(
        spans_, [&](const Span& span) { return reads.touches_unsettled(span.first, span.last); });
}

void WrittenKeys::join_neighbours() {
    for (std::size_t i = 0; i < spans_.size() / 2; ++i) {
        Span& one = spans_[2 * i];
        Span& next = spans_[2 * i + 1];
        spans_[i] = {std::min(one.first, next.first), std::max(one.last, next.last)};
    }
    spans_.resize(spans_.size() / 2);
    keys_per_span_ *= 2;
}

}  // namespace aerolith
