#include "planner/bind/select_level.h"

/// WHERE CURRENT OF c is WHERE ctid = <that of the row which c is on>.
namespace aerolith {

/// Of the tables that the query locks, or of its only one.
void Binder::add_row_places(const ast::SelectStatement& select, Level& level) {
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
        if (!counts || !table.scan || !table.system) continue;
        Result<ExprPtr> place = bind_system_column(table, system_column(kPlaceColumn), -1);
        if (!place.ok()) continue;
        level.targets.insert(
            level.targets.begin() + static_cast<std::ptrdiff_t>(level.visible_targets++),
            ProjectItem{new_output("ctid", {type_oid::kTid}), std::move(*place)});
        positioned_.push_back(table.source);
    }
}

Result<ExprPtr> Binder::bind_current_of(const ast::CurrentOf& current, const Scope& scope) {
    const ScopeTable& target = scope.tables.front();
    if (!target.system || !target.relation || !target.relation->has_rows())
        return Error(SqlState::kFeatureNotSupported,
                     "WHERE CURRENT OF on a view is not implemented");
    std::vector<ExprPtr> arguments;
    arguments.push_back(make_constant(Value::text(current.cursor)));
    if (environment_.variables) {
        const auto variable = TRY(environment_.variables->find({&current.cursor, 1}));
        if (variable && !variable->is_record)
            arguments[0] = TRY(coercer_.coerce(variable_value(*variable, current.location, true),
                                               {type_oid::kText}, CastContext::kExplicit));
    }
    arguments.push_back(make_constant(
        Value::of<std::int32_t>({type_oid::kOid}, static_cast<std::int32_t>(target.source))));
    const ResolvedCall call =
        TRY(resolve_function("aerolith", "current_of", arguments, false, coercer_, -1));
    ExprPtr place = make_expr(ExprKind::kFunction, {call.result}, std::move(arguments));
    place->payload = FunctionCall{call.scalar};
    return make_operator(
        "pg_catalog.=", TRY(bind_system_column(target, system_column(kPlaceColumn), -1)),
        std::move(place), coercer_, current.location);
}

}  // namespace aerolith
