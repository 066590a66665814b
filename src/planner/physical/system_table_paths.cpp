#include "planner/physical/builder.h"
#include "planner/physical/key_bounds.h"
#include "planner/physical/operator_paths.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// The planner does not know the size of a catalog, so it assumes a large one and prefers lookups.
constexpr double kSystemScanCost = 20000, kSystemLookupCost = 3;

struct SystemKey {
    const ScanColumn* column;
    KeyBound bound;
};

/// Returns the columns that conditions fix. At most one is compared with a list.
std::vector<SystemKey> lookup_keys(const LogicalVirtualScan& op, const ConditionList& conditions) {
    std::vector<SystemKey> keys;
    bool has_list = false;
    for (const ScanColumn& column : op.columns) {
        if (!type_info(column.type.oid).encode_key) continue;
        for (KeyBound& bound : key_bounds(op.columns, conditions, {column.number, column.type})) {
            const bool is_list = bound.kind == KeyBound::Kind::kAnyOf;
            if (is_list ? std::exchange(has_list, true) : bound.kind != KeyBound::Kind::kEqual)
                continue;
            keys.push_back({&column, std::move(bound)});
            break;
        }
    }
    return keys;
}

PhysicalPtr system_scan_node(const LogicalVirtualScan& op, const ConditionList& conditions,
                             const PathProperties& path, PhysicalBuilder& builder) {
    auto scan = std::make_unique<PhysicalVirtualScan>();
    scan->table = op.table;
    scan->alias = op.alias;
    for (const ScanColumn& column : op.columns) scan->output.push_back(column.number);
    add_columns(op.columns, *scan);
    scan->filter = builder.resolve_all(conditions, scan->columns);
    // Building a hash index pays only if the rows are cached, or if the scan runs repeatedly.
    if (op.table->version || path.is_parameterized || builder.has_outer_parameters())
        for (const SystemKey& key : lookup_keys(op, conditions))
            scan->keys.push_back({key.column->number, builder.resolve(*key.bound.value, {}),
                                  key.bound.kind == KeyBound::Kind::kAnyOf});
    scan->rows = path.rows;
    scan->cost = path.total_cost;
    return finish(std::move(scan));
}

}  // namespace

PathSet system_table_paths(const LogicalVirtualScan& op, const ConditionList& own,
                           const PathGoal& goal, PathSearch& search) {
    ConditionList conditions = own;
    conditions.insert(conditions.end(), goal.conditions.begin(), goal.conditions.end());
    const std::vector<SystemKey> keys = lookup_keys(op, conditions);
    PathProperties path{.rows = search.rows(op, conditions)};
    path.is_parameterized = std::ranges::any_of(
        keys, [&](const SystemKey& key) { return key.bound.condition >= own.size(); });
    // A flag or a kind, as in `relkind = 'r'`, still matches much of the table.
    const bool is_selective = std::ranges::any_of(
        keys, [](const SystemKey& key) { return type_info(key.column->type.oid).length != 1; });
    path.total_cost = is_selective ? kSystemLookupCost + path.rows : kSystemScanCost;
    // A lookup by the scan's own keys is not known to be as selective as a lookup by a join key.
    if (is_selective && !path.is_parameterized) path.total_cost += kSystemScanCost / 100;
    PathSet set(goal);
    search.offer(set, path, [&op, conditions, path](PhysicalBuilder& builder, double) {
        return system_scan_node(op, conditions, path, builder);
    });
    return set;
}

}  // namespace aerolith
