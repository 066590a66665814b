#include "planner/bind/expr/newer_columns.h"

#include "catalog/virtual_table.h"
#include "common/name_list.h"
#include "parser/parser.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/expr/qualifiers.h"

namespace aerolith {
namespace {

struct NewerColumn {
    std::string_view tables;  // in pg_catalog, separated by commas
    std::string_view name;
    std::string_view value;  // without subqueries, so that two references match in GROUP BY
};

constexpr std::string_view kTableCounterViews =
    "pg_stat_all_tables,pg_stat_sys_tables,pg_stat_user_tables";

constexpr NewerColumn kNewerColumns[] = {
    {kTableCounterViews, "last_seq_scan", "pg_stat_get_lastscan(relid)"},
    {kTableCounterViews, "last_idx_scan", "aerolith.last_index_scan(relid)"},
    {"pg_stat_all_indexes,pg_stat_sys_indexes,pg_stat_user_indexes", "last_idx_scan",
     "pg_stat_get_lastscan(indexrelid)"},
    {"pg_auth_members", "inherit_option", "aerolith.membership_inherits(roleid, member)"},
    {"pg_auth_members", "set_option", "aerolith.membership_allows_set(roleid, member)"},
    {"pg_collation", "colllocale", "split_part(colliculocale, ';rules=', 1)"},
    {"pg_collation", "collicurules", "substring(colliculocale, ';rules=(.*)')"},
    {"pg_database", "datlocale", "split_part(daticulocale, ';rules=', 1)"},
    {"pg_database", "daticurules", "substring(daticulocale, ';rules=(.*)')"},
    {"pg_constraint", "conenforced",
     "convalidated OR pg_get_constraintdef(oid) NOT LIKE '% NOT ENFORCED'"},
    {"pg_constraint", "conperiod",
     "contype = 'x' AND pg_get_constraintdef(oid) NOT LIKE 'EXCLUDE %' OR "
     "contype = 'f' AND pg_get_constraintdef(oid) LIKE '%, PERIOD %'"},
    // There are no heap pages, recovery conflicts or GSSAPI connections.
    {kTableCounterViews, "n_tup_newpage_upd", "0::bigint"},
    {"pg_stat_xact_all_tables,pg_stat_xact_sys_tables,pg_stat_xact_user_tables",
     "n_tup_newpage_upd", "0::bigint"},
    {"pg_class", "relallfrozen", "0"},
    {"pg_stat_database_conflicts", "confl_active_logicalslot", "0::bigint"},
    {"pg_stat_gssapi", "credentials_delegated", "false"},
    // A slot is valid on every node, so none is a copy on a standby. The time of its release is not recorded.
    {"pg_replication_slots", "conflicting", "false"},
    {"pg_replication_slots", "failover", "true"},
    {"pg_replication_slots", "inactive_since", "NULL::timestamptz"},
    {"pg_replication_slots", "invalidation_reason",
     "CASE wal_status WHEN 'lost' THEN 'wal_removed' END"},
    {"pg_replication_slots", "synced", "false"},
    {"pg_replication_slots", "two_phase_at", "NULL::pg_lsn"},
    {"pg_stat_subscription", "leader_pid", "NULL::integer"},
    {"pg_stat_subscription", "worker_type",
     "CASE WHEN relid IS NOT NULL THEN 'table synchronization' WHEN pid IS NOT NULL THEN 'apply' "
     "END"},
};

const NewerColumn* find_newer_column(const ScopeTable& entry, std::string_view name) {
    const VirtualTable* table = VirtualTables::find(entry.source);
    if (!table || !entry.visible || table->schema != "pg_catalog") return nullptr;
    for (const NewerColumn& column : kNewerColumns)
        if (column.name == name && std::ranges::count(split_names(column.tables), table->name) > 0)
            return &column;
    return nullptr;
}

Result<ExprPtr> newer_column_value(BindContext& context, const NewerColumn& column,
                                   const ScopeTable& entry, int location) {
    const VirtualTable& table = *VirtualTables::find(entry.source);
    Scope row;
    for (std::size_t i = 0; i < table.columns.size(); ++i)
        row.visible.push_back({table.columns[i].name, entry.columns[i].reference()});
    // The first column is NULL only where an outer join found no row.
    const auto syntax = TRY(Parser().parse_expression(
        fmt::format("CASE WHEN {} IS NOT NULL THEN {} END", table.columns[0].name, column.value)));
    const BoundTree no_symbols;
    const InsideTree inside(context, no_symbols);
    ExprPtr value = TRY(bind_expr(context, *syntax, row, ExprPlace::kOther));
    rewrite(value, [&](ExprPtr& node) { node->location = location; });
    return value;
}

}  // namespace

Result<ExprPtr> bind_newer_column(BindContext& context, const ast::ColumnRef& ref,
                                  const Scope& scope) {
    const std::string_view name = ref.parts.back();
    const ScopeTable* owner = nullptr;
    if (ref.parts.size() > 1) {
        owner = TRY(find_qualified_table(context, ref, scope)).table;
    } else {
        for (const Scope* level = &scope; level && !owner; level = level->parent) {
            for (const ScopeTable& entry : level->tables) {
                if (!find_newer_column(entry, name)) continue;
                if (std::exchange(owner, &entry)) return ambiguous_column(name, ref.location);
            }
        }
    }
    const NewerColumn* column = owner ? find_newer_column(*owner, name) : nullptr;
    if (!column) return ExprPtr();
    return newer_column_value(context, *column, *owner, ref.location);
}

}  // namespace aerolith
