#include "planner/physical/access_path.h"
#include "types/range/user_order.h"

namespace aerolith {
namespace {

/// Every bound but IS NULL excludes NULL.
bool may_be_null(const LogicalScan& scan, const ConditionList& conditions,
                 const KeyColumn& column) {
    return !column.not_null && key_bounds(scan.columns, conditions, column).empty();
}

}  // namespace

ProvidedOrder provided_order(const LogicalScan& scan, const ConditionList& conditions,
                             const AccessPath& path, const SortOrder& wanted) {
    if (path.unique_lookup) return {wanted.size()};
    if (path.distance) return {1};
    ProvidedOrder provided;
    std::optional<bool> reverse;
    std::size_t next = 0;
    for (const OrderKey& key : wanted) {
        if (!is_fixed_by(scan.columns, conditions, *key.expr)) {
            while (next < path.order.size() &&
                   is_fixed_key(scan.columns, conditions, path.order[next]))
                ++next;
            if (next == path.order.size()) {
                if (path.order_is_unique) provided.sorted_keys = wanted.size();
                break;
            }
            const KeyColumn& column = path.order[next];
            const bool is_backward = column.descending != key.descending;
            if (contains_user_order(key.expr->type.oid) ||
                !is_order_of(scan.columns, *key.expr, column) ||
                is_backward != reverse.value_or(is_backward) || (is_backward && path.search) ||
                (column.nulls_first != (key.nulls_first != is_backward) &&
                 may_be_null(scan, conditions, column)))
                break;
            reverse = is_backward;
            if (provided.sorted_keys == 0)
                provided.has_open_range = !path.search && column.collation.empty() &&
                                          column.comparison_rule.empty() &&
                                          next == path.range.equal.size() &&
                                          (!path.index || next < path.index->columns.size()) &&
                                          !path.range.low && !path.range.high;
            ++next;
        }
        ++provided.sorted_keys;
    }
    provided.reverse = reverse.value_or(false);
    return provided;
}

}  // namespace aerolith
