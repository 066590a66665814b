#include "planner/bind/expr/older_columns.h"

#include "catalog/virtual_table.h"
#include "parser/parser.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/expr/qualifiers.h"

namespace aerolith {
namespace {

struct OlderColumn {
    std::string_view table;  // in pg_catalog
    std::string_view name;
    std::string_view value;  // without subqueries, so that two references match in GROUP BY
};

// psql and pg_dump 15 and 16 read these. The rules of a locale are a part of it, because version 15 has no other column.
constexpr OlderColumn kOlderColumns[] = {
    {"pg_collation", "colliculocale", "colllocale || coalesce(';rules=' || collicurules, '')"},
    {"pg_database", "daticulocale", "datlocale || coalesce(';rules=' || daticurules, '')"},
};

const OlderColumn* find_older_column(const ScopeTable& entry, std::string_view name) {
    const VirtualTable* table = VirtualTables::find(entry.source);
    if (!table || !entry.visible || table->schema != "pg_catalog") return nullptr;
    for (const OlderColumn& column : kOlderColumns)
        if (column.name == name && column.table == table->name) return &column;
    return nullptr;
}

Result<ExprPtr> older_column_value(BindContext& context, const OlderColumn& column,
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

Result<ExprPtr> bind_older_column(BindContext& context, const ast::ColumnRef& ref,
                                  const Scope& scope) {
    const std::string_view name = ref.parts.back();
    const ScopeTable* owner = nullptr;
    if (ref.parts.size() > 1) {
        owner = TRY(find_qualified_table(context, ref, scope)).table;
    } else {
        for (const Scope* level = &scope; level && !owner; level = level->parent) {
            for (const ScopeTable& entry : level->tables) {
                if (!find_older_column(entry, name)) continue;
                if (std::exchange(owner, &entry)) return ambiguous_column(name, ref.location);
            }
        }
    }
    const OlderColumn* column = owner ? find_older_column(*owner, name) : nullptr;
    if (!column) return ExprPtr();
    return older_column_value(context, *column, *owner, ref.location);
}

}  // namespace aerolith
