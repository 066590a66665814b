#include "planner/bind/call/aggregates.h"

#include "functions/aggregate/hypothetical.h"
#include "planner/bind/call/arguments.h"
#include "planner/bind/call/calls.h"
#include "planner/bind/call/user_ordered_set.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/json/user_casts.h"
#include "planner/bind/query/sort_items.h"
#include "planner/bind/resolve.h"
#include "planner/deparse/node_simplicity.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

bool allows_aggregates(ExprPlace place) {
    return place == ExprPlace::kSelect || place == ExprPlace::kHaving ||
           place == ExprPlace::kOrderBy || place == ExprPlace::kWindowDefinition ||
           place == ExprPlace::kGraphTable;
}

/// The arguments of an aggregate cannot call another aggregate or a window function.
Status check_no_inner_aggregates(const std::vector<ExprPtr>& arguments) {
    using enum ExprKind;
    const Expr* inner = nullptr;
    for (const ExprPtr& argument : arguments)
        if (!inner) inner = find_kind(*argument, {kAggregate, kGrouping, kWindow});
    if (!inner) return {};
    return Error(SqlState::kGroupingError,
                 inner->kind != ExprKind::kWindow
                     ? "aggregate function calls cannot be nested"
                     : "aggregate function calls cannot contain window function calls")
        .at(inner->location);
}

/// Returns the innermost scope, starting at `scope`, that owns one of `columns`, or null.
const Scope* innermost_owner(const std::set<ColumnId>& columns, const Scope& scope) {
    for (const Scope* query = &scope; query; query = query->parent) {
        for (ColumnId id : columns) {
            if (query->owns(id)) return query;
        }
    }
    return nullptr;
}

/// Fails if `arguments` include the result of another aggregate of the same `query`.
Status check_nesting(const Scope& query, const std::set<ColumnId>& arguments) {
    for (const AggregateItem& item : query.inner_aggregates) {
        if (!arguments.contains(item.column.id)) continue;
        return error(SqlState::kGroupingError, "aggregate function calls cannot be nested")
            .at(item.call->location);
    }
    return {};
}

Error no_such_ordered_set(const ast::FunctionCall& call, const std::vector<ExprPtr>& arguments) {
    std::string types;
    for (const ExprPtr& argument : arguments)
        types += (types.empty() ? "" : ", ") + format_type({argument->type.oid});
    return error(SqlState::kUndefinedFunction, "function {}({}) does not exist", call.name.base(),
                 types);
}

/// Only the sort keys and the filter decide to which query an ordered-set aggregate belongs.
Status check_direct_level(const Expr& aggregate, const Scope& home) {
    const auto* call = std::get_if<AggregateCall>(&aggregate.payload);
    if (!call || !call->function->spec->ordered_set) return {};
    std::set<ColumnId> columns;
    for (const SortKey& key : call->order) collect_columns(*key.expr, columns);
    if (call->filter) collect_columns(*call->filter, columns);
    const Scope* owner = innermost_owner(columns, home);
    if (!owner || owner == &home) return {};
    return Error(SqlState::kGroupingError,
                 "outer-level aggregate cannot contain a lower-level variable in its direct "
                 "arguments")
        .at(aggregate.location);
}

/// Returns `aggregate` if it belongs to `scope`. Otherwise moves it to the outer query that owns it and returns a
/// reference to its result.
Result<ExprPtr> place_aggregate(BindContext& context, ExprPtr aggregate, const Scope& scope,
                                ExprPlace place) {
    std::set<ColumnId> columns = columns_read_by(*aggregate);
    const int location = aggregate->location;
    const Scope* home = innermost_owner(columns, scope);
    if (!home) home = &scope;
    TRY(check_direct_level(*aggregate, *home));
    if (home != &scope) place = home->subquery_place;
    if (!allows_aggregates(place)) {
        return error(SqlState::kGroupingError, "{} are not allowed in {}",
                     aggregate->kind == ExprKind::kGrouping ? "grouping operations"
                                                            : "aggregate functions",
                     place_name(place))
            .at(location);
    }
    TRY(check_nesting(*home, columns));
    if (home == &scope) return aggregate;
    OutputColumn column = context.new_output("", aggregate->type);
    if (QueryRecord* record = context.recorder.current())
        record->outer_aggregates.emplace(column.id, aggregate->clone());
    home->inner_aggregates.push_back({column, std::move(aggregate)});
    return make_column(column.id, column.type, location);
}

Result<ExprPtr> make_aggregate(BindContext& context, const ast::FunctionCall& call, Oid result,
                               AggregateCall aggregate, std::vector<ExprPtr> arguments,
                               const Scope& scope, ExprPlace place) {
    if (call.filter) {
        aggregate.filter =
            TRY(bind_boolean(context, *call.filter, scope, ExprPlace::kFilter, "FILTER"));
    }
    const Oid function = aggregate.function->spec->oid;
    ExprPtr bound = make_expr(ExprKind::kAggregate, {result}, std::move(arguments), call.location,
                              std::move(aggregate));
    TRY(apply_json_casts(context, function, *bound));
    return place_aggregate(context, std::move(bound), scope, place);
}

/// Coerces each of the `direct` hypothetical values and its sort key to their common type.
Status match_hypothetical_row(BindContext& context, const ast::FunctionCall& call,
                              std::size_t direct, std::vector<ExprPtr>& arguments) {
    if (direct != call.order_by.size()) {
        return no_such_ordered_set(call, arguments)
            .hint(
                fmt::format("To use the hypothetical-set aggregate {}, the number of hypothetical "
                            "direct arguments (here {}) must match the number of ordering "
                            "columns (here {}).",
                            call.name.base(), direct, call.order_by.size()))
            .at(call.location);
    }
    for (std::size_t i = 0; i < direct; ++i) {
        const Expr* pair[] = {arguments[direct + i].get(), arguments[i].get()};
        const Oid type = TRY(context.coercer.common_type(pair, "WITHIN GROUP"));
        for (const std::size_t at : {i, direct + i})
            arguments[at] = TRY(
                context.coercer.coerce_to_common(std::move(arguments[at]), type, "WITHIN GROUP"));
    }
    return {};
}

Error wrong_direct_count(const ast::FunctionCall& call, const std::vector<ExprPtr>& arguments,
                         std::size_t required) {
    return no_such_ordered_set(call, arguments)
        .hint(fmt::format(
            "There is an ordered-set aggregate {}, but it requires {} direct argument{}, not {}.",
            call.name.base(), required, required == 1 ? "" : "s",
            arguments.size() - call.order_by.size()))
        .at(call.location);
}

/// Binds the call of a user_ordered_set() for execution.
Result<ExprPtr> make_user_ordered_set(BindContext& context, const ast::FunctionCall& call,
                                      const ResolvedCall& resolved,
                                      const FunctionDescriptor& definition,
                                      std::vector<ExprPtr> arguments, const Scope& scope,
                                      ExprPlace place) {
    const AggregateMethod& method = definition.aggregate->plain;
    std::vector<ExprPtr> aggregated;
    for (const ExprPtr& argument : std::span(arguments).subspan(method.direct_count))
        aggregated.push_back(argument->clone());
    AggregateCall aggregate{resolved.aggregate};
    ExprPtr state = TRY(make_aggregate(context, call, ordered_set_state(definition, arguments),
                                       std::move(aggregate), std::move(aggregated), scope, place));
    return call_final_function(context, method, std::move(state), std::move(arguments),
                               resolved.result);
}

}  // namespace

Result<ExprPtr> bind_aggregate(BindContext& context, const ast::FunctionCall& call,
                               ResolvedCall& resolved, std::vector<ExprPtr> arguments,
                               const Scope& scope, ExprPlace place) {
    if (arguments.empty() && !call.star) {
        return error(SqlState::kWrongObjectType,
                     "{}(*) must be used to call a parameterless aggregate function",
                     call.name.base())
            .at(call.location);
    }
    AggregateCall aggregate{resolved.aggregate, call.distinct, call.star};
    arguments = TRY(convert_arguments(context, resolved, std::move(arguments)));
    TRY(check_no_inner_aggregates(arguments));
    TRY(reject_set_calls_in(arguments, "aggregate"));
    for (const ast::SortItem& item : call.order_by) {
        ExprPtr expr = TRY(context.coercer.resolve_unknown(
            TRY(bind_expr(context, *item.expr, scope, ExprPlace::kOther))));
        TRY(reject_set_calls_in({&expr, 1}, "aggregate"));
        // An argument may have been cast implicitly, such as varchar or name to text.
        const auto argument = std::ranges::find_if(arguments, [&](const ExprPtr& given) {
            const Expr* inner = given.get();
            while (!same_expr(*inner, *expr)) {
                if (inner->kind != ExprKind::kRelabel && !is_implicit_cast(*inner)) return false;
                inner = inner->children[0].get();
            }
            return true;
        });
        if (call.distinct && argument != arguments.end()) expr = (*argument)->clone();
        if (call.distinct && argument == arguments.end()) {
            return error(SqlState::kInvalidColumnReference,
                         "in an aggregate with DISTINCT, ORDER BY expressions must appear in "
                         "argument list")
                .at(item.expr->location);
        }
        aggregate.order.push_back(TRY(make_sort_key(context, item, std::move(expr))));
        if (call.distinct)
            TRY(require_type_equality(context, aggregate.order.back(), "a DISTINCT aggregate"));
    }
    for (const ExprPtr& argument : arguments)
        if (call.distinct) TRY(check_comparable_type(argument->type.oid, argument->location));
    return make_aggregate(context, call, resolved.result, std::move(aggregate),
                          std::move(arguments), scope, place);
}

Result<ExprPtr> bind_ordered_set(BindContext& context, const ast::FunctionCall& call,
                                 std::vector<ExprPtr> arguments, const Scope& scope,
                                 ExprPlace place) {
    std::string_view name = call.name.base();
    std::size_t direct = arguments.size();
    for (const ast::SortItem& item : call.order_by)
        arguments.push_back(TRY(bind_expr(context, *item.expr, scope, place)));
    ResolvedCall resolved = TRY(resolve_call(context, call, arguments));
    if (resolved.kind != CallKind::kAggregate) {
        return error(SqlState::kWrongObjectType,
                     "WITHIN GROUP specified, but {} is not an aggregate function", name)
            .at(call.location);
    }
    const FunctionDescriptor* user_defined =
        user_ordered_set(*resolved.aggregate, context.environment.catalog);
    if (!resolved.aggregate->spec->ordered_set && !user_defined) {
        return error(SqlState::kWrongObjectType,
                     "{} is not an ordered-set aggregate, so it cannot have WITHIN GROUP", name)
            .at(call.location);
    }
    if (call.over)
        return error(SqlState::kFeatureNotSupported,
                     "OVER is not supported for ordered-set aggregate {}", name)
            .at(call.location);
    AggregateCall aggregate{resolved.aggregate};
    const bool is_hypothetical = is_hypothetical_set(*aggregate.function);
    const std::size_t required =
        user_defined ? user_defined->aggregate->plain.direct_count : arguments.size() - 1;
    if (!is_hypothetical && direct != required)
        return wrong_direct_count(call, arguments, required);
    if (is_hypothetical)
        TRY(match_hypothetical_row(context, call, direct, arguments));
    else
        arguments = TRY(convert_arguments(context, resolved, std::move(arguments)));
    TRY(check_no_inner_aggregates(arguments));
    for (std::size_t i = 0; i < call.order_by.size(); ++i) {
        aggregate.order.push_back(
            TRY(make_sort_key(context, call.order_by[i], arguments[direct + i]->clone())));
        // The other ordered-set aggregates compare their input themselves.
        if (!user_defined && is_operator_order(*aggregate.order.back().expr) &&
            context.uses.is_executable() &&
            !std::string_view(aggregate.function->spec->signature).starts_with("percentile_"))
            return not_supported(fmt::format("{}() with this ordering operator", name),
                                 call.location);
    }
    if (is_hypothetical) {
        std::string orders;
        for (const SortKey& key : aggregate.order)
            orders += HypotheticalOrder{key.descending, key.nulls_first}.encode();
        arguments.insert(arguments.begin(), make_constant(Value::text(orders)));
    }
    TRY(reject_set_calls_in(arguments, "aggregate"));
    if (user_defined && !context.recorder.is_on())
        return make_user_ordered_set(context, call, resolved, *user_defined, std::move(arguments),
                                     scope, place);
    return make_aggregate(context, call, resolved.result, std::move(aggregate),
                          std::move(arguments), scope, place);
}

Result<ExprPtr> bind_grouping(BindContext& context, const ast::GroupingExpr& syntax,
                              const Scope& scope, ExprPlace place) {
    if (syntax.arguments.size() > 31)
        return error(SqlState::kTooManyArguments, "GROUPING must have fewer than 32 arguments")
            .at(syntax.location);
    std::vector<ExprPtr> arguments;
    for (const ast::Expr* argument : syntax.arguments) {
        arguments.push_back(TRY(bind_expr(context, *argument, scope, place)));
        arguments.back()->location = argument->location;
    }
    return place_aggregate(
        context,
        make_expr(ExprKind::kGrouping, {type_oid::kInt4}, std::move(arguments), syntax.location),
        scope, place);
}

}  // namespace aerolith
