#include "planner/physical/spatial_bounds.h"

#include "catalog/spatial/operand_extent.h"
#include "planner/logical/comparisons.h"

namespace aerolith {
namespace {

/// Without a sample, a window is assumed to be small, as in PostgreSQL.
constexpr double kWindowSelectivity = 0.002, kHalfSpaceSelectivity = 0.2;

bool is_built_in_operator(const Expr& expr) {
    return expr.kind == ExprKind::kFunction && expr.call().op && expr.children.size() == 2 &&
           expr.call().op->oid < kFirstUserOid;
}

/// A cast from cidr to inet, or from a domain, keeps the extent.
bool is_spatial_key(const LogicalScan& scan, const Expr& expr, const KeyColumn& key) {
    return is_key(scan.columns, expr, key) || is_key(scan.columns, strip_relabels(expr), key);
}

bool meets(const SpatialQuery& query, const Extent& extent) {
    if (extent.is_empty) return query.includes_empty;
    return query.window && extent.low[0] <= query.window->high[0] &&
           query.window->low[0] <= extent.high[0];
}

/// Uses the histogram as a sample. Shapes have none.
double spatial_selectivity(const LogicalScan& scan, const KeyColumn& key, SpatialTest test,
                           const Expr& operand) {
    const double assumed = test >= SpatialTest::kLeft ? kHalfSpaceSelectivity : kWindowSelectivity;
    if (!scan.statistics || !operand.is_constant() || operand.is_null_constant()) return assumed;
    const auto column = scan.statistics->columns.find(key.number);
    if (column == scan.statistics->columns.end()) return assumed;
    const std::vector<Value>& sample = column->second.histogram;
    if (sample.empty() || sample.front().type().oid != key.type.oid) return assumed;
    const SpatialQuery query = spatial_query(
        test, operand_extent(key.type.oid, operand.type.oid, operand.value().datum()));
    const auto count = std::ranges::count_if(sample, [&](const Value& value) {
        return meets(query, extent_of(key.type.oid, value.datum()));
    });
    // Subtract one, because a single value in the window can be chance.
    return std::max(kWindowSelectivity,
                    static_cast<double>(count - 1) / static_cast<double>(sample.size()));
}

}  // namespace

std::optional<SpatialBound> spatial_bound(const LogicalScan& scan, const ConditionList& conditions,
                                          const KeyColumn& key) {
    std::optional<SpatialBound> best;
    for (std::size_t i = 0; i < conditions.size(); ++i) {
        const Expr& condition = *conditions[i];
        for (std::size_t side = 0; side < 2 && is_built_in_operator(condition); ++side) {
            const Expr& operand = *condition.children[1 - side];
            if (!is_spatial_key(scan, *condition.children[side], key) ||
                !usable_bound(scan.columns, operand))
                continue;
            const std::optional<SpatialTest> test =
                spatial_test(condition.call().op->name, side, key.type.oid, operand.type.oid);
            if (!test) continue;
            const double selectivity = spatial_selectivity(scan, key, *test, operand);
            if (!best || selectivity < best->selectivity) best = {i, *test, &operand, selectivity};
        }
    }
    return best;
}

const Expr* distance_origin(const LogicalScan& scan, const OrderKey& order, const KeyColumn& key) {
    constexpr Oid kPoint = 600;
    const Expr& distance = *order.expr;
    if (order.descending || order.nulls_first || !is_built_in_operator(distance) ||
        distance.call().op->name != "<->" || spatial_family(key.type.oid) != SpatialFamily::kShape)
        return nullptr;
    for (std::size_t side = 0; side < 2; ++side) {
        const Expr& origin = *distance.children[1 - side];
        if (origin.type.oid == kPoint && is_spatial_key(scan, *distance.children[side], key) &&
            usable_bound(scan.columns, origin))
            return &origin;
    }
    return nullptr;
}

}  // namespace aerolith
