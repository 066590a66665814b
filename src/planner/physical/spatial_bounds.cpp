#include "planner/physical/spatial_bounds.h"

#include "catalog/native_code.h"
#include "catalog/routine.h"
#include "catalog/spatial/spatial_class.h"
#include "planner/logical/comparisons.h"

namespace aerolith {
namespace {

/// Without a sample, a window is assumed to be small, as in PostgreSQL.
constexpr double kWindowSelectivity = 0.002, kHalfSpaceSelectivity = 0.2;

/// Returns the SpatialCall::name of a call with at least two arguments, and an empty string for other expressions.
std::string_view spatial_call_name(const Expr& expr) {
    if (expr.kind != ExprKind::kFunction || expr.children.size() < 2) return {};
    const FunctionCall& call = expr.call();
    if (call.op && call.op->oid < kFirstUserOid) return call.op->name;
    const Routine* routine = call.function->routine;
    return routine && routine->native ? routine->native->name() : std::string_view();
}

/// A cast from cidr to inet, or from a domain, keeps the extent.
bool is_spatial_key(const LogicalScan& scan, const Expr& expr, const KeyColumn& key) {
    return is_key(scan.columns, expr, key) || is_key(scan.columns, strip_relabels(expr), key);
}

bool meets(const SpatialQuery& query, const Extent& extent) {
    if (extent.is_empty) return query.includes_empty;
    const auto overlaps_on = [&](std::size_t axis) {
        return extent.low[axis] <= query.window->high[axis] &&
               query.window->low[axis] <= extent.high[axis];
    };
    return query.window && overlaps_on(0) && (extent.axes == 1 || overlaps_on(1));
}

/// Uses the histogram as a sample. The built-in shapes have none. `radius` may be null.
double spatial_selectivity(const LogicalScan& scan, const KeyColumn& key, SpatialTest test,
                           const Expr& operand, const Expr* radius) {
    const double assumed = test >= SpatialTest::kLeft ? kHalfSpaceSelectivity : kWindowSelectivity;
    if (!scan.statistics || !operand.is_non_null_constant() ||
        (radius && !radius->is_non_null_constant()))
        return assumed;
    const auto column = scan.statistics->columns.find(key.number);
    if (column == scan.statistics->columns.end()) return assumed;
    const std::vector<Value>& sample = column->second.histogram;
    if (sample.empty() || sample.front().type().oid != key.type.oid) return assumed;
    const Extent window = operand_extent(key.type.oid, operand.type.oid, operand.value().datum());
    const SpatialQuery query =
        spatial_query(test, radius ? widened(window, radius->value().as<double>()) : window);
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
        const std::string_view name = spatial_call_name(condition);
        for (std::size_t side = 0; side < 2 && !name.empty(); ++side) {
            const Expr& operand = *condition.children[1 - side];
            if (!is_spatial_key(scan, *condition.children[side], key) ||
                !usable_bound(scan.columns, operand))
                continue;
            const SpatialCall* call = find_spatial_call(name, key.type.oid, operand.type.oid);
            if (!call) continue;
            const Expr* radius = call->has_distance ? condition.children[2].get() : nullptr;
            if (radius && !usable_bound(scan.columns, *radius)) continue;
            const SpatialTest test = side == 0 ? call->on_left : call->on_right;
            const double selectivity = spatial_selectivity(scan, key, test, operand, radius);
            if (!best || selectivity < best->selectivity)
                best = {i, test, &operand, selectivity, radius};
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
