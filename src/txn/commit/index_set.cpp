#include "txn/commit/index_set.h"

#include <algorithm>

namespace aerolith {

void IndexSet::add(std::string_view first, std::string_view last) {
    constexpr std::size_t kIdBytes = sizeof(std::uint32_t);
    // An index has no greatest key, and the prefix of the next index would make the scans of that index conflict.
    // A bare prefix is the end of such a scan, and stays as it is.
    std::string bound(last.substr(0, kIdBytes));
    if (last.size() > kIdBytes) bound.append(8, '\xff');
    std::string& known = spans_[std::string(first.substr(0, kIdBytes))];
    if (bound < last) bound = last;
    if (known < bound) known = std::move(bound);
    if (spans_.size() < ReadSpans::kMaxSpans) return;
    std::string& greatest = spans_.begin()->second;
    for (const auto& [start, end] : spans_)
        if (greatest < end) greatest = end;
    spans_.erase(std::next(spans_.begin()), spans_.end());
}

void IndexSet::add(const ReadSpans& reads) {
    for (const KeySpan& span : reads.spans()) add(span.start, span.end);
}

void IndexSet::add(const WrittenKeys& writes) {
    for (const WrittenKeys::Span& span : writes.spans()) add(span.first, span.last);
}

std::shared_ptr<const ReadSpans> IndexSet::as_reads() const {
    auto reads = std::make_shared<ReadSpans>();
    for (const auto& [first, last] : spans_) reads->add(first, last + '\0');
    reads->settle();
    return reads;
}

std::shared_ptr<const WrittenKeys> IndexSet::as_writes() const {
    std::vector<WrittenKeys::Span> spans;
    for (const auto& [first, last] : spans_) spans.push_back({first, last});
    return std::make_shared<WrittenKeys>(std::move(spans));
}

}  // namespace aerolith
