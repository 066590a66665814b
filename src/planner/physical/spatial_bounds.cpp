#include "planner/physical/spatial_bounds.h"

#include "catalog/spatial/spatial_class.h"
#include "planner/logical/comparisons.h"

namespace aerolith {
namespace {

/// A cast from cidr to inet, or from a domain, keeps the extent.
bool is_spatial_key(const LogicalScan& scan, const Expr& expr, const KeyColumn& key) {
    return is_key(scan.columns, expr, key) || is_key(scan.columns, strip_relabels(expr), key);
}

}  // namespace

std::optional<SpatialBound> spatial_bound(const LogicalScan& scan, const ConditionList& conditions,
                                          const KeyColumn& key, const Estimator& estimator) {
    std::optional<SpatialBound> best;
    for (std::size_t i = 0; i < conditions.size(); ++i) {
        for (std::size_t side = 0; side < 2; ++side) {
            const std::optional<SpatialMatch> match = spatial_match(*conditions[i], side);
            if (!match || !is_spatial_key(scan, *match->value, key) ||
                !usable_bound(scan.columns, *match->operand) ||
                (match->radius && !usable_bound(scan.columns, *match->radius)))
                continue;
            const double selectivity = estimator.selectivity(*conditions[i]);
            if (!best || selectivity < best->selectivity) best = {*match, i, selectivity};
        }
    }
    return best;
}

const Expr* distance_origin(const LogicalScan& scan, const OrderKey& order, const KeyColumn& key) {
    constexpr Oid kPoint = 600;
    const Expr& distance = *order.expr;
    const SpatialClass* spatial = spatial_class_of(key.type.oid);
    if (order.descending || order.nulls_first || !spatial || spatial->distance.empty() ||
        spatial_call_name(distance) != spatial->distance)
        return nullptr;
    for (std::size_t side = 0; side < 2; ++side) {
        const Expr& origin = *distance.children[1 - side];
        // The distances between the built-in shapes are not all Euclidean.
        const bool is_origin =
            origin.type.oid == kPoint || (base_type(origin.type).oid >= kFirstUserOid &&
                                          spatial_class_of(origin.type.oid) == spatial);
        if (is_origin && is_spatial_key(scan, *distance.children[side], key) &&
            usable_bound(scan.columns, origin))
            return &origin;
    }
    return nullptr;
}

}  // namespace aerolith
