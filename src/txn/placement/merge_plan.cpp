#include "txn/placement/merge_plan.h"

#include <algorithm>

#include "cluster/shards/shard_merge.h"

namespace aerolith {

MergePlan plan_merge(const std::vector<Shard>& shards, std::string_view prefix, std::size_t count,
                     const std::function<std::uint64_t(const KeySpan&)>& weigh) {
    MergePlan plan;
    const std::vector<std::string> boundaries = inner_boundaries(shards, prefix);
    plan.before = boundaries.size() + 1;
    KeySpan rest = KeySpan::of_prefix(prefix);
    std::vector<std::uint64_t> weights;
    for (const std::string& boundary : boundaries) {
        weights.push_back(weigh({rest.start, boundary}));
        rest.start = boundary;
    }
    weights.push_back(weigh(rest));
    for (std::size_t i : choose_merges(std::move(weights), count))
        std::ranges::move(colocated_boundaries(shards, boundaries[i - 1]),
                          std::back_inserter(plan.ended));
    return plan;
}

}  // namespace aerolith
