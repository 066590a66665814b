#include "planner/bind/call/windows.h"

#include "catalog/native_code.h"
#include "planner/bind/aggregate_types.h"
#include "planner/bind/call/arguments.h"
#include "planner/bind/call/calls.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/json/user_casts.h"
#include "planner/bind/query/project_sets.h"
#include "planner/bind/query/select_level.h"
#include "planner/bind/query/sort_items.h"
#include "planner/bind/resolve.h"
#include "planner/logical/comparisons.h"
#include "planner/logical/make.h"
#include "types/datetime/interval_infinity.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

const ast::WindowDefinition* find_window(const Scope& scope, std::string_view name,
                                         std::size_t known) {
    stop_point();
    for (std::size_t i = 0; i < std::min(known, scope.windows.size()); ++i) {
        if (scope.windows[i].name == name) return &scope.windows[i];
    }
    return nullptr;
}

Error no_such_window(std::string_view name, int location) {
    return error(SqlState::kUndefinedObject, "window \"{}\" does not exist", name).at(location);
}

Status check_window_place(const ast::FunctionCall& call, ExprPlace place) {
    if (place == ExprPlace::kSelect || place == ExprPlace::kOrderBy) return {};
    return error(SqlState::kWindowingError, "window functions are not allowed in {}",
                 place_name(place))
        .at(call.location);
}

Value infinity_of(Oid type, int sign) {
    if (type == type_oid::kInterval) return Value::of({type}, infinite_interval(sign));
    return Value::of<std::int64_t>({type}, sign > 0 ? INT64_MAX : INT64_MIN);
}

/// An infinite offset from the opposite infinity has no sum. As in PostgreSQL, it reaches every key, so the limit becomes
/// the infinity with `outer_sign`, which lies outside the frame's edge.
Status admit_opposite_infinities(BindContext& context, WindowFrameBound& bound, bool subtracts,
                                 int outer_sign, int location) {
    const Type type = bound.limit->type;
    const auto is_infinite = [&](const Expr& value, int sign) {
        return make_operator("=", value.clone(), make_constant(infinity_of(value.type.oid, sign)),
                             context.coercer, location);
    };
    ExprPtr cancels = make_expr(ExprKind::kAnd, {type_oid::kBool},
                                expr_list(TRY(is_infinite(*bound.offset, 1)),
                                          TRY(is_infinite(*bound.key, subtracts ? 1 : -1))));
    bound.limit =
        make_expr(ExprKind::kCase, type,
                  expr_list(std::move(cancels), make_constant(infinity_of(type.oid, outer_sign)),
                            std::move(bound.limit)));
    return {};
}

/// Binds RANGE offset PRECEDING or FOLLOWING as a comparison between the current row's key, shifted by the offset, and
/// the keys of other rows.
Status bind_range_bound(BindContext& context, WindowFrameBound& bound,
                        const WindowSpecification& window, const Scope& scope,
                        const ast::Expr& syntax) {
    const SortKey& order = window.order.front();
    if (is_operator_order(*order.expr))
        return not_supported("RANGE with an offset for this ordering operator", syntax.location);
    Oid key_type = order.expr->type.oid;
    ExprPtr offset = TRY(bind_expr(context, syntax, scope, ExprPlace::kWindowFrame));
    if (!reads_no_columns(*offset)) {
        return error(SqlState::kInvalidColumnReference,
                     "argument of RANGE must not contain variables")
            .at(syntax.location);
    }
    const bool integer = is_integer_type(key_type);
    bool number = integer || key_type == type_oid::kNumeric || key_type == type_oid::kFloat4 ||
                  key_type == type_oid::kFloat8;
    bool moment = is_datetime_type(key_type) || key_type == type_oid::kInterval ||
                  key_type == type_oid::kTime || key_type == type_oid::kTimetz;
    if (!number && !moment) {
        return error(SqlState::kFeatureNotSupported,
                     "RANGE with offset PRECEDING/FOLLOWING is not supported for column type {}",
                     format_type({key_type}))
            .at(syntax.location);
    }
    Oid offset_type = offset->type.oid;
    if (offset_type == type_oid::kUnknown)
        offset_type = moment                          ? type_oid::kInterval
                      : key_type == type_oid::kFloat4 ? type_oid::kFloat8
                                                      : key_type;
    Oid wanted = moment                           ? type_oid::kInterval
                 : integer                        ? type_oid::kInt8
                 : key_type == type_oid::kNumeric ? type_oid::kNumeric
                                                  : type_oid::kFloat8;
    if (!context.coercer.can_coerce(offset_type, wanted, CastContext::kImplicit)) {
        return error(SqlState::kFeatureNotSupported,
                     "RANGE with offset PRECEDING/FOLLOWING is not supported for column type {} "
                     "and offset type {}",
                     format_type({key_type}), format_type({offset_type}))
            .hint("Cast the offset value to an appropriate type.")
            .at(syntax.location);
    }
    const auto convert = [&](ExprPtr value, Oid type) {
        return context.coercer.coerce(std::move(value), {type}, CastContext::kImplicit);
    };
    bound.offset = TRY(convert(std::move(offset), wanted));
    // Widen the operands so that the sum cannot overflow.
    ExprPtr key = order.expr->clone(), moved = bound.offset->clone();
    if (integer) {
        key = TRY(convert(std::move(key), type_oid::kNumeric));
        moved = TRY(convert(std::move(moved), type_oid::kNumeric));
    }
    if (key_type == type_oid::kFloat4) key = TRY(convert(std::move(key), type_oid::kFloat8));
    if (key_type == type_oid::kTime) key = TRY(convert(std::move(key), type_oid::kInterval));
    if (key_type == type_oid::kTime || key_type == type_oid::kTimetz) {
        for (ExprPtr* operand : {&key, &moved}) {
            *operand = TRY(call_builtin(context, "aerolith_time_position",
                                        expr_list(std::move(*operand)), syntax.location));
        }
    }
    bool preceding = bound.kind == WindowFrameBound::Kind::kPreceding;
    bound.limit = TRY(make_operator(preceding != order.descending ? "-" : "+", key->clone(),
                                    std::move(moved), context.coercer, syntax.location));
    bound.key = TRY(convert(std::move(key), bound.limit->type.oid));
    if (!is_datetime_type(key_type) && key_type != type_oid::kInterval) return {};
    return admit_opposite_infinities(context, bound, preceding != order.descending,
                                     (&bound == &window.start) != order.descending ? -1 : 1,
                                     syntax.location);
}

Status bind_frame(BindContext& context, const ast::WindowDefinition& syntax,
                  WindowSpecification& window, const Scope& scope) {
    using Kind = ast::FrameBound::Kind;
    window.units = static_cast<WindowSpecification::Units>(static_cast<int>(syntax.mode));
    window.exclusion =
        static_cast<WindowSpecification::Exclusion>(static_cast<int>(syntax.exclusion));
    auto is_offset = [](const ast::FrameBound& bound) {
        return bound.kind == Kind::kOffsetPreceding || bound.kind == Kind::kOffsetFollowing;
    };
    if (syntax.mode == ast::FrameMode::kRange &&
        (is_offset(syntax.start) || is_offset(syntax.end)) && window.order.size() != 1) {
        return error(SqlState::kWindowingError,
                     "RANGE with offset PRECEDING/FOLLOWING requires exactly one ORDER BY column")
            .at(syntax.location);
    }
    if (syntax.mode == ast::FrameMode::kGroups && window.order.empty()) {
        return error(SqlState::kWindowingError, "GROUPS mode requires an ORDER BY clause")
            .at(syntax.location);
    }
    for (bool is_start : {true, false}) {
        const ast::FrameBound& from = is_start ? syntax.start : syntax.end;
        WindowFrameBound& bound = is_start ? window.start : window.end;
        bound.kind = static_cast<WindowFrameBound::Kind>(static_cast<int>(from.kind));
        if (!is_offset(from)) continue;
        if (syntax.mode == ast::FrameMode::kRange) {
            TRY(bind_range_bound(context, bound, window, scope, *from.offset));
            continue;
        }
        std::string_view clause = syntax.mode == ast::FrameMode::kRows ? "ROWS" : "GROUPS";
        bound.offset = TRY(context.coercer.coerce_clause(
            TRY(bind_expr(context, *from.offset, scope, ExprPlace::kWindowFrame)), type_oid::kInt8,
            clause));
        if (!reads_no_columns(*bound.offset)) {
            return error(SqlState::kInvalidColumnReference,
                         "argument of {} must not contain variables", clause)
                .at(from.offset->location);
        }
    }
    return {};
}

Result<WindowSpecification> bind_window(BindContext& context, const ast::WindowDefinition& syntax,
                                        const Scope& scope, std::size_t known_windows) {
    bool is_over = known_windows == SIZE_MAX;
    if (is_over && !syntax.name.empty()) {
        const ast::WindowDefinition* named = find_window(scope, syntax.name, known_windows);
        if (!named) return no_such_window(syntax.name, syntax.location);
        return bind_window(context, *named, scope,
                           static_cast<std::size_t>(named - scope.windows.data()));
    }
    WindowSpecification window;
    if (!syntax.reference.empty()) {
        const ast::WindowDefinition* base = find_window(scope, syntax.reference, known_windows);
        if (!base) return no_such_window(syntax.reference, syntax.location);
        WindowSpecification whole = TRY(bind_window(
            context, *base, scope, static_cast<std::size_t>(base - scope.windows.data())));
        if (!syntax.partition_by.empty()) {
            return error(SqlState::kWindowingError,
                         "cannot override PARTITION BY clause of window \"{}\"", syntax.reference)
                .at(syntax.location);
        }
        if (!syntax.order_by.empty() && !whole.order.empty()) {
            return error(SqlState::kWindowingError,
                         "cannot override ORDER BY clause of window \"{}\"", syntax.reference)
                .at(syntax.location);
        }
        if (base->has_frame) {
            Error copied =
                error(SqlState::kWindowingError,
                      "cannot copy window \"{}\" because it has a frame clause", syntax.reference)
                    .at(syntax.location);
            if (!is_over || !syntax.order_by.empty() || syntax.has_frame) return copied;
            return std::move(copied).hint("Omit the parentheses in this OVER clause.");
        }
        window.partition = std::move(whole.partition);
        window.order = std::move(whole.order);
    }
    for (const ast::Expr* item : syntax.partition_by) {
        ExprPtr expr = TRY(context.coercer.resolve_unknown(
            TRY(bind_expr(context, *item, scope, ExprPlace::kWindowDefinition))));
        TRY(check_comparable_type(expr->type.oid, item->location));
        window.partition.push_back(std::move(expr));
    }
    for (const ast::SortItem& item : syntax.order_by) {
        ExprPtr expr = TRY(context.coercer.resolve_unknown(
            TRY(bind_expr(context, *item.expr, scope, ExprPlace::kWindowDefinition))));
        window.order.push_back(TRY(make_sort_key(context, item, std::move(expr))));
    }
    if (!context.recorder.is_on() && !syntax.partition_by.empty())
        for (ExprPtr& key : window.partition) key = equality_key(std::move(key), window.order);
    if (syntax.has_frame) TRY(bind_frame(context, syntax, window, scope));
    return window;
}

/// Replaces each part of the expression that equals one of the items by the item's column.
void read_from_items(ExprPtr& expr, const std::vector<ProjectItem>& items) {
    for (const ProjectItem& item : items) {
        if (!same_expr(*item.expr, *expr)) continue;
        expr = make_column(item.column.id, item.column.type, expr->location);
        return;
    }
    for (ExprPtr& child : expr->children)
        if (child) read_from_items(child, items);
    auto* call = std::get_if<WindowCall>(&expr->payload);
    if (!call) return;
    if (call->filter) read_from_items(call->filter, items);
    WindowSpecification& window = *call->window;
    WindowSpecification::each(window, [&](ExprPtr& part) {
        if (&part != &window.start.offset && &part != &window.end.offset)
            read_from_items(part, items);
    });
}

/// Computes each volatile key of PARTITION BY and ORDER BY once for a row, so that the sort, the
/// window and the select list all see the same value.
void plan_volatile_keys(BindContext& context, SelectLevel& level) {
    std::vector<ProjectItem> keys;
    const auto add = [&](const Expr& key) {
        const auto is_same = [&](const ProjectItem& known) { return same_expr(*known.expr, key); };
        if (is_volatile(key) && std::ranges::none_of(keys, is_same))
            keys.push_back({context.new_output("", key.type), key.clone()});
    };
    for (const ProjectItem& item : level.targets)
        walk(*item.expr, [&](const Expr& node) {
            if (node.kind != ExprKind::kWindow) return;
            const WindowSpecification& window = *node.get<WindowCall>().window;
            for (const ExprPtr& key : window.partition) add(*key);
            for (const SortKey& key : window.order) add(*key.expr);
        });
    if (keys.empty()) return;
    for (ProjectItem& item : level.targets) read_from_items(item.expr, keys);
    for (const OutputColumn& column : typed_output_columns(*level.plan))
        keys.push_back(pass_through(column));
    level.plan = project_above(std::move(level.plan), std::move(keys));
}

/// Checks the call of a user-defined window function, and returns the arguments for the built-in function that it is an
/// alias of. For display, the only argument is the call as written.
Result<std::vector<ExprPtr>> window_alias_arguments(BindContext& context,
                                                    const ResolvedCall& resolved,
                                                    std::vector<ExprPtr> arguments, int location) {
    if (!resolved.window)
        return not_supported("calling a window function that is not an alias of a built-in one",
                             location);
    if (context.recorder.is_on()) {
        const FunctionCall written{resolved.scalar, nullptr, false, false,
                                   resolved.variadic_from >= 0};
        return expr_list(
            make_function_call(written, {resolved.result}, std::move(arguments), location));
    }
    const std::vector<Oid> types = type_oids_of(arguments);
    if (result_for_arguments(resolved.window->signature, types, context.environment.catalog) ==
        resolved.result)
        return arguments;
    return error(SqlState::kDatatypeMismatch,
                 "built-in function {} does not accept the argument types of this call",
                 resolved.window->signature.name)
        .at(location);
}

}  // namespace

Result<ExprPtr> bind_window_call(BindContext& context, const ast::FunctionCall& call,
                                 ResolvedCall& resolved, std::vector<ExprPtr> arguments,
                                 const Scope& scope, ExprPlace place) {
    std::string_view name = call.name.base();
    bool pure = resolved.kind == CallKind::kWindow;
    if (!call.over) {
        return error(SqlState::kWrongObjectType, "window function {} requires an OVER clause", name)
            .at(call.location);
    }
    if (!pure && resolved.kind != CallKind::kAggregate) {
        return error(SqlState::kWrongObjectType,
                     "OVER specified, but {} is not a window function nor an aggregate function",
                     name)
            .at(call.location);
    }
    if (call.distinct)
        return error(SqlState::kFeatureNotSupported,
                     "DISTINCT is not implemented for window functions")
            .at(call.location);
    if (!pure && arguments.empty() && !call.star) {
        return error(SqlState::kWrongObjectType,
                     "{}(*) must be used to call a parameterless aggregate function", name)
            .at(call.location);
    }
    if (!call.order_by.empty()) {
        return error(SqlState::kFeatureNotSupported,
                     "aggregate ORDER BY is not implemented for window functions")
            .at(call.location);
    }
    if (call.filter && (pure || is_native_window_function(*resolved.aggregate->spec))) {
        return error(SqlState::kFeatureNotSupported,
                     "FILTER is not implemented for non-aggregate window functions")
            .at(call.location);
    }
    WindowCall bound{resolved.aggregate, resolved.window, call.star};
    if (context.recorder.is_on()) bound.syntax = call.over;
    arguments = TRY(convert_arguments(context, resolved, std::move(arguments)));
    TRY(reject_set_calls_in(arguments, "window"));
    for (const ExprPtr& argument : arguments) {
        if (const Expr* nested = find_kind(*argument, {ExprKind::kWindow}))
            return error(SqlState::kWindowingError, "window function calls cannot be nested")
                .at(nested->location);
    }
    TRY(check_window_place(call, place));
    if (resolved.scalar)
        arguments =
            TRY(window_alias_arguments(context, resolved, std::move(arguments), call.location));
    if (call.filter) {
        bound.filter =
            TRY(bind_boolean(context, *call.filter, scope, ExprPlace::kFilter, "FILTER"));
    }
    bound.window = std::make_unique<WindowSpecification>(
        TRY(bind_window(context, *call.over, scope, SIZE_MAX)));
    ExprPtr expr = make_expr(ExprKind::kWindow, {resolved.result}, std::move(arguments),
                             call.location, std::move(bound));
    TRY(apply_json_casts(context, resolved.oid(), *expr));
    return expr;
}

Status check_named_windows(BindContext& context, const ast::SelectStatement& select,
                           const Scope& scope) {
    for (std::size_t i = 0; i < select.windows.size(); ++i) {
        const ast::WindowDefinition& window = select.windows[i];
        if (find_window(scope, window.name, i)) {
            return error(SqlState::kWindowingError, "window \"{}\" is already defined", window.name)
                .at(window.location);
        }
        WindowSpecification bound = TRY(bind_window(context, window, scope, i));
        if (QueryRecord* record = context.recorder.current())
            record->windows.push_back(std::move(bound));
    }
    return {};
}

void plan_windows(BindContext& context, SelectLevel& level) {
    std::vector<ExprPtr*> keys, targets;
    for (ProjectItem& item : level.targets) {
        targets.push_back(&item.expr);
        rewrite(item.expr, [&](ExprPtr& node) {
            if (node->kind != ExprKind::kWindow) return;
            WindowSpecification::each(*node->get<WindowCall>().window,
                                      [&](ExprPtr& key) { keys.push_back(&key); });
        });
    }
    plan_set_calls(context, keys, targets, level.plan);
    plan_volatile_keys(context, level);
    std::vector<std::unique_ptr<LogicalWindow>> windows;
    for (ProjectItem& item : level.targets) {
        rewrite(item.expr, [&](ExprPtr& node) {
            if (node->kind != ExprKind::kWindow) return;
            auto& call = node->get<WindowCall>();
            LogicalWindow* home = nullptr;
            for (auto& window : windows) {
                if (same_window(window->window, *call.window)) home = window.get();
            }
            if (!home) {
                windows.push_back(std::make_unique<LogicalWindow>());
                home = windows.back().get();
                home->window = std::move(*call.window);
            }
            call.window.reset();
            OutputColumn column = context.new_output("", node->type);
            ExprPtr reference = make_column(column.id, column.type, node->location);
            home->calls.push_back({column, std::move(node)});
            node = std::move(reference);
        });
    }
    std::ranges::stable_sort(windows, [](const auto& a, const auto& b) {
        return a->window.partition.size() + a->window.order.size() >
               b->window.partition.size() + b->window.order.size();
    });
    for (auto& window : windows) put_on_top(std::move(window), level.plan);
}

}  // namespace aerolith
