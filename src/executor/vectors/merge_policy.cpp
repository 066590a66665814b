#include "executor/vectors/merge_policy.h"

namespace aerolith {
namespace {

/// A graph takes in smaller segments once they have 1/16 of its size. That bounds both the number of graphs that a
/// search visits and how often a node is copied.
constexpr std::size_t kSizeRatio = 16;

/// Returns whether over a third of the nodes can be dropped.
bool is_sparse(const VectorSegment& segment, Timestamp horizon) {
    if (3 * segment.ended() <= segment.size()) return false;
    std::size_t obsolete = 0;
    for (std::uint32_t node = 0; node < segment.size(); ++node)
        obsolete += segment.end_of(node) <= horizon;
    return 3 * obsolete > segment.size();
}

}  // namespace

DueMerge choose_merge(VectorSegments segments, Timestamp horizon, GraphOptions options,
                      const MemoryCheck& fits) {
    DueMerge due;
    std::size_t nodes = 0, bytes = 0;
    const auto add = [&](const std::shared_ptr<VectorSegment>& segment) {
        const std::size_t more =
            segment->bytes() + segment->size() * GraphBuilder::bytes_per_node(options);
        if (!fits(bytes + more)) return false;
        due.sources.push_back(segment);
        nodes += segment->size();
        bytes += more;
        return true;
    };
    for (const auto& segment : segments)
        if (!segment->has_graph()) add(segment);
    if (nodes < kMinGraphNodes) {
        due.sources.clear();
        bytes = 0;
        for (const auto& segment : segments)
            if (segment->has_graph() && is_sparse(*segment, horizon) && add(segment)) break;
        return due;
    }
    std::ranges::sort(segments, {}, [](const auto& segment) { return segment->size(); });
    for (const auto& segment : segments)
        if (segment->has_graph() && segment->size() <= kSizeRatio * nodes && add(segment))
            due.extends = !is_sparse(*segment, horizon);
    if (due.extends) std::swap(due.sources.front(), due.sources.back());
    return due;
}

}  // namespace aerolith
