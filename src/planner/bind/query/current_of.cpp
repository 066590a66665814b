#include "planner/bind/query/current_of.h"

#include "catalog/inheritance.h"
#include "catalog/system_columns.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/columns.h"
#include "planner/bind/query/locking.h"
#include "planner/bind/query/select_level.h"
#include "planner/bind/resolve.h"
#include "planner/logical/make.h"

namespace aerolith {

static bool has_foreign_rows(const ScopeTable& table, const Catalog& catalog) {
    const auto is_foreign = [](const RelationPtr& each) { return each->server != kInvalidOid; };
    return is_foreign(table.relation) ||
           (table.family && std::ranges::any_of(descendants_of(table.source, catalog), is_foreign));
}

void add_ctid_targets(BindContext& context, const ast::SelectStatement& select,
                      SelectLevel& level) {
    const bool combines_rows = select.distinct || !select.group_by.empty() || select.having ||
                               level.plan->kind == LogicalKind::kAggregate ||
                               std::ranges::any_of(level.targets, [](const ProjectItem& item) {
                                   return contains_kind(*item.expr, ExprKind::kWindow);
                               });
    if (combines_rows) return;
    for (const ScopeTable& table : level.scope.tables) {
        const bool counts = level.scope.locking.empty()
                                ? level.scope.tables.size() == 1
                                : !locks_on(table.alias, level.scope).empty();
        if (!counts || (!table.scan && !table.family) || !table.system) continue;
        // A remote view has no ctid.
        if (has_foreign_rows(table, context.environment.catalog)) continue;
        const auto unnoted = context.uses.pause_column_tracking();
        const auto add = [&](const SystemColumn& column, Oid entry) {
            Result<ExprPtr> value = bind_system_column(context, table, column, -1);
            ASSERT(value.ok());
            level.targets.insert(
                level.targets.begin() + static_cast<std::ptrdiff_t>(level.visible_targets++),
                ProjectItem{context.new_output(column.name, {column.type}), std::move(*value)});
            context.top.positioned.push_back(entry);
        };
        add(system_column(kCtidColumn), table.source);
        if (table.family) add(system_column(kTableOidColumn), kInvalidOid);
    }
}

Result<ExprPtr> bind_current_of(BindContext& context, const ast::CurrentOf& current,
                                const Scope& scope) {
    const ScopeTable& target = scope.tables.front();
    if (target.relation && target.relation->server)
        return not_supported("WHERE CURRENT OF on a foreign table");
    if (!target.system || !target.relation || !target.relation->has_rows())
        return Error(SqlState::kFeatureNotSupported,
                     "WHERE CURRENT OF on a view is not implemented");
    std::vector<ExprPtr> arguments;
    arguments.push_back(make_constant(Value::text(current.cursor)));
    if (context.environment.variables) {
        const auto variable = TRY(context.environment.variables->find({&current.cursor, 1}));
        if (variable && !variable->is_record)
            arguments[0] =
                TRY(context.coercer.coerce(variable_value(*variable, current.location, true),
                                           {type_oid::kText}, CastContext::kExplicit));
    }
    arguments.push_back(make_oid_constant(target.source));
    const ResolvedCall call =
        TRY(resolve_function("aerolith", "current_of", arguments, false, context.coercer, -1));
    ExprPtr place = make_function_call({call.scalar}, {call.result}, std::move(arguments));
    const auto unnoted = context.uses.pause_column_tracking();
    return make_operator(
        "pg_catalog.=", TRY(bind_system_column(context, target, system_column(kCtidColumn), -1)),
        std::move(place), context.coercer, current.location);
}

void retarget_current_of(LogicalOp& change, Oid table) {
    const auto retarget = [&](ExprPtr& node) {
        if (node->kind != ExprKind::kFunction) return;
        const ScalarFunction& function = *node->call().function;
        if (function.routine || !function.signature.name.ends_with("current_of")) return;
        node->children[1] = make_oid_constant(table);
    };
    for (LogicalOp* op = &change; !op->children.empty(); op = &op->child())
        for_each_expr(*op, [&](ExprPtr& expr) { rewrite(expr, retarget); });
}

}  // namespace aerolith
