#include "planner/physical/path.h"

namespace aerolith {

bool PathSet::is_as_good(const PathProperties& one, const PathProperties& other) const {
    return one.sorted_keys >= other.sorted_keys && one.total_cost <= other.total_cost &&
           (!compares_startup_ || one.startup_cost <= other.startup_cost);
}

bool PathSet::dominates(const PathProperties& candidate) const {
    return std::ranges::any_of(paths_,
                               [&](const PlanPath* path) { return is_as_good(*path, candidate); });
}

void PathSet::insert(const PlanPath& path) {
    std::erase_if(paths_, [&](const PlanPath* other) { return is_as_good(path, *other); });
    paths_.push_back(&path);
}

const PlanPath* PathSet::cheapest(double fraction, std::size_t sorted_keys) const {
    const PlanPath* best = nullptr;
    for (const PlanPath* path : paths_)
        if (path->sorted_keys >= sorted_keys &&
            (!best || path->cost_at(fraction) < best->cost_at(fraction)))
            best = path;
    return best;
}

SortOrder sort_order(const std::vector<SortKey>& keys) {
    SortOrder order;
    order.reserve(keys.size());
    for (const SortKey& key : keys)
        order.push_back({key.expr.get(), key.descending, key.nulls_first});
    return order;
}

std::size_t common_prefix(const SortOrder& one, const SortOrder& other) {
    const auto is_same = [](const OrderKey& a, const OrderKey& b) {
        return a.descending == b.descending && a.nulls_first == b.nulls_first &&
               (a.expr == b.expr || same_expr(*a.expr, *b.expr));
    };
    return static_cast<std::size_t>(std::ranges::mismatch(one, other, is_same).in1 - one.begin());
}

}  // namespace aerolith
