#include "planner/physical/join_shape.h"

#include "planner/logical/comparisons.h"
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

std::vector<ColumnId> both_sides(const PhysicalNode& left, const PhysicalNode& right) {
    std::vector<ColumnId> slots = left.columns;
    slots.insert(slots.end(), right.columns.begin(), right.columns.end());
    return slots;
}

}  // namespace aerolith
