#include "planner/physical/join_shape.h"

#include "planner/logical/comparisons.h"
#include "planner/logical/spatial_calls.h"
#include "types/range/user_order.h"
#include "types/type_info.h"

namespace aerolith {

Oid common_key_type(Oid a, Oid b) {
    if (a == b) return type_info(a).hash && !contains_user_order(a) ? a : kInvalidOid;
    if (is_integer_type(a) && is_integer_type(b)) return type_oid::kInt8;
    const auto is_float = [](Oid type) {
        return type == type_oid::kFloat4 || type == type_oid::kFloat8;
    };
    return is_float(a) && is_float(b) ? type_oid::kFloat8 : kInvalidOid;
}

EquiCondition equi_condition(const Expr& condition, const std::set<ColumnId>& left,
                             const std::set<ColumnId>& right) {
    if (!is_equality_call(condition) || is_volatile(condition)) return {};
    const Expr& a = *condition.children[0];
    const Expr& b = *condition.children[1];
    Oid type = common_key_type(a.type.oid, b.type.oid);
    if (type == kInvalidOid) return {};
    if (reads_only(a, left) && reads_only(b, right)) return {&a, &b, type, &condition};
    if (reads_only(b, left) && reads_only(a, right)) return {&b, &a, type, &condition};
    return {};
}

std::optional<SpatialCondition> spatial_condition(const std::vector<ExprPtr>& conditions,
                                                  const std::set<ColumnId>& left,
                                                  const std::set<ColumnId>& right) {
    for (std::uint32_t i = 0; i < conditions.size(); ++i) {
        for (std::uint8_t operand = 0; operand < 2; ++operand) {
            const std::optional<SpatialMatch> match = spatial_match(*conditions[i], 1 - operand);
            if (!match || match->test >= SpatialTest::kLeft || !is_repeatable(*conditions[i]))
                continue;
            const bool is_left = reads_any_of(*match->operand, left);
            const std::set<ColumnId>&own = is_left ? left : right, &other = is_left ? right : left;
            if (reads_any_of(*match->operand, own) && !reads_any_of(*match->operand, other) &&
                reads_any_of(*match->value, other) && !reads_any_of(*match->value, own) &&
                !(match->radius && reads_any_of(*match->radius, other)))
                return SpatialCondition{i, operand, match->test, is_left, match->radius != nullptr};
        }
    }
    return std::nullopt;
}

std::vector<ColumnId> both_sides(const PhysicalNode& left, const PhysicalNode& right) {
    std::vector<ColumnId> slots = left.columns;
    slots.insert(slots.end(), right.columns.begin(), right.columns.end());
    return slots;
}

}  // namespace aerolith
