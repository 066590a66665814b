#include "planner/bind/query/catalog_locking.h"

#include "catalog/lockable_catalogs.h"
#include "catalog/virtual_table.h"
#include "functions/misc/lock_catalog_row.h"
#include "functions/registry.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/query/select_level.h"
#include "planner/logical/make.h"

namespace aerolith {
namespace {

ExprPtr catalog_lock_call(const VirtualTable& catalog, const ScopeColumn& object,
                          const ast::LockingClause& clause) {
    ExprPtr call = make_expr(ExprKind::kFunction, {type_oid::kBool}, {}, -1);
    call->payload = FunctionCall{Registry::instance().scalar(kLockCatalogRowFunction)};
    call->children.push_back(make_constant(Value::text(catalog.name)));
    call->children.push_back(make_column(object.id, object.type));
    call->children.push_back(make_constant(Value::int4(static_cast<int>(clause.strength))));
    call->children.push_back(make_constant(Value::int4(static_cast<int>(clause.wait))));
    return call;
}

/// `lock` is computed in a projection. As a condition, it could run before the query's own, and so lock all rows.
LogicalPtr keep_locked_rows(BindContext& context, ExprPtr lock, LogicalPtr rows) {
    auto project = make_above<LogicalProject>(std::move(rows));
    for (const OutputColumn& column : typed_output_columns(project->child()))
        project->items.push_back(pass_through(column));
    const OutputColumn locked = context.new_output("locked", lock->type);
    project->items.push_back({locked, std::move(lock)});
    auto filter = make_above<LogicalFilter>(std::move(project));
    filter->conditions.push_back(make_column(locked.id, locked.type));
    return filter;
}

}  // namespace

void bind_catalog_locking(BindContext& context, const Scope& scope, LogicalPtr& plan) {
    for (const ScopeTable& table : scope.tables) {
        const VirtualTable* catalog = table.relation ? nullptr : VirtualTables::find(table.source);
        if (!catalog || !find_lockable_catalog(catalog->name)) continue;
        for (const ast::LockingClause& clause : locks_on(table.alias, scope)) {
            context.uses.access(catalog->oid).needed |= privilege::kUpdate;
            plan = keep_locked_rows(context,
                                    catalog_lock_call(*catalog, table.columns.front(), clause),
                                    std::move(plan));
        }
    }
}

}  // namespace aerolith
