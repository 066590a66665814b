#include "planner/bind/expr/parts.h"

#include "functions/array/slice_bounds.h"
#include "functions/json/query_options.h"
#include "functions/registry.h"
#include "planner/bind/call/calls.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/arrays.h"
#include "planner/bind/expr/columns.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/expr/native_subscripts.h"
#include "planner/bind/expr/rows.h"
#include "planner/bind/json/json_binder.h"
#include "types/array/stacked_arrays.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

using Kind = ast::IndirectionStep::Kind;

constexpr Oid kArrayAssign = 15904, kArrayAssignSlice = 15905;

bool is_subscript(const ast::IndirectionStep& step) {
    return step.kind == Kind::kIndex || step.kind == Kind::kSlice;
}

std::size_t leading_subscripts(ast::List<ast::IndirectionStep> steps) {
    return static_cast<std::size_t>(std::ranges::find_if_not(steps, is_subscript) - steps.begin());
}

bool has_slice(ast::List<ast::IndirectionStep> steps) {
    return std::ranges::find(steps, Kind::kSlice, &ast::IndirectionStep::kind) != steps.end();
}

Result<ExprPtr> bind_steps(BindContext& context, ExprPtr value,
                           ast::List<ast::IndirectionStep> steps, const Scope& scope,
                           ExprPlace place, int location) {
    while (!steps.empty()) {
        if (const Type base = base_type(value->type); base.oid != value->type.oid)
            value = TRY(context.coercer.coerce(std::move(value), base, CastContext::kImplicit));
        if (steps[0].kind == Kind::kStar)
            return error(SqlState::kFeatureNotSupported,
                         "row expansion via \"*\" is not supported here")
                .at(steps[0].location);
        const std::size_t count = leading_subscripts(steps);
        if (count == 0 && JsonBinder::is_json(value->type.oid))
            return JsonBinder(context, scope, place).bind_accessors(std::move(value), steps);
        value = count == 0 ? TRY(bind_field_or_call(context, std::move(value), steps[0].field,
                                                    place, steps[0].location))
                           : TRY(bind_subscripts(context, std::move(value), steps.first(count),
                                                 scope, place, location));
        steps = steps.subspan(std::max<std::size_t>(count, 1));
    }
    return value;
}

/// Returns t.a for (t).a, where `row` is the value of `name`; null for any other step.
ExprPtr column_of_row(BindContext& context, const ast::ColumnRef& name, const Expr& row,
                      const ast::IndirectionStep& step, const Scope& scope) {
    if (row.kind != ExprKind::kRow || step.kind != Kind::kField || row.children.empty() ||
        row.children[0]->kind != ExprKind::kColumn)
        return nullptr;
    std::vector<std::string_view> parts(name.parts.begin(), name.parts.end());
    parts.push_back(step.field);
    ast::ColumnRef column;
    column.parts = parts;
    column.location = name.location;
    Result<ExprPtr> bound = bind_column_ref(context, column, scope);
    return bound.ok() ? std::move(*bound) : nullptr;
}

/// Returns the type of a subscripted assignment target.
Result<Type> subscripted_type(Type type, ast::List<ast::IndirectionStep> subscripts, int location) {
    if (const Oid part = geometric_element_type(type.oid); part != kInvalidOid) {
        if (!has_slice(subscripts)) return Type{part};
        return Error(SqlState::kFeatureNotSupported,
                     "updates on slices of fixed-length arrays not implemented");
    }
    const TypeInfo& info = type_info(type.oid);
    if (info.category != 'A') return no_subscripts({type.oid}, location);
    if (subscripts.size() > kMaxArrayDimensions) return too_many_dimensions(subscripts.size());
    return has_slice(subscripts) ? type : Type{info.element, type.typmod};
}

/// Returns the new jsonb value after assigning to the path `steps`.
Result<ExprPtr> assign_json_part(BindContext& context, ExprPtr whole,
                                 ast::List<ast::IndirectionStep> steps, ExprPtr value,
                                 const PartTarget& target, const Scope& scope) {
    const Type json{type_oid::kJsonb};
    std::vector<ExprPtr> arguments;
    arguments.push_back(std::move(whole));
    arguments.push_back(TRY(convert_part(context, std::move(value), json, target)));
    arguments.push_back(TRY(json_subscripts(context, steps, scope, ExprPlace::kUpdateSource)));
    return make_function_call({.function = Registry::instance().scalar(json_function::kAssign)},
                              json, std::move(arguments), steps[0].location);
}

/// Returns a copy of the row with one field replaced.
Result<ExprPtr> assign_field(BindContext& context, ExprPtr whole, Type type,
                             ast::List<ast::IndirectionStep> steps, ExprPtr value,
                             const PartTarget& target, const Scope& scope) {
    TRY(type_of_part(context, type, steps.first(1), target));
    std::vector<ExprPtr> fields;
    RowCall row;
    const std::vector<RowField> known = context.row_types.fields_of_type(type.oid);
    const std::string_view name = context.symbols.field_name(type.oid, steps[0].field);
    for (std::size_t i = 0; i < known.size(); ++i) {
        ExprPtr field = field_of(whole->clone(), i, known[i], target.location);
        if (known[i].name == name) {
            const PartTarget inner{steps[0].field, target.location, target.last};
            field = TRY(assign_part(context, std::move(field), known[i].type, steps.subspan(1),
                                    std::move(value), inner, scope));
        }
        fields.push_back(std::move(field));
        row.names.push_back(known[i].name);
    }
    return make_expr(ExprKind::kRow, type, std::move(fields), target.location, std::move(row));
}

}  // namespace

Result<ExprPtr> bind_indirection(BindContext& context, const ast::Expr& operand,
                                 ast::List<ast::IndirectionStep> steps, const Scope& scope,
                                 ExprPlace place, int location) {
    const bool has_own_rules = place == ExprPlace::kDefault || place == ExprPlace::kMergeWhen;
    const auto* name = has_own_rules ? nullptr : operand.try_as<ast::ColumnRef>();
    Result<ExprPtr> value = name ? bind_column_ref(context, *name, scope, place)
                                 : bind_expr(context, operand, scope, place);
    if (name && !value.ok())
        return JsonBinder(context, scope, place).bind_dotted(*name, steps, value.take_error());
    if (ExprPtr column = name && !steps.empty()
                             ? column_of_row(context, *name, **value, steps[0], scope)
                             : nullptr)
        return bind_steps(context, std::move(column), steps.subspan(1), scope, place, location);
    return bind_steps(context, TRY(std::move(value)), steps, scope, place, location);
}

Result<ExprPtr> convert_part(BindContext& context, ExprPtr value, Type type,
                             const PartTarget& target) {
    if (!context.coercer.can_coerce(value->type.oid, type.oid, CastContext::kAssignment)) {
        const std::string types =
            fmt::format("type {} but expression is of type {}", format_type({type.oid}),
                        format_type({value->type.oid}));
        return (is_subscript(*target.last)
                    ? error(SqlState::kDatatypeMismatch,
                            "subscripted assignment to \"{}\" requires {}", target.column, types)
                    : error(SqlState::kDatatypeMismatch, "subfield \"{}\" is of {}",
                            target.last->field, types))
            .hint("You will need to rewrite or cast the expression.")
            .at(target.location);
    }
    return context.coercer.coerce(std::move(value), type, CastContext::kAssignment);
}

Result<Type> type_of_part(BindContext& context, Type type, ast::List<ast::IndirectionStep> steps,
                          PartTarget target) {
    while (!steps.empty()) {
        type = base_type(type);
        const std::size_t count = leading_subscripts(steps);
        if (count == 0) {
            const std::vector<RowField> fields = context.row_types.fields_of_type(type.oid);
            const auto field = std::ranges::find(
                fields, context.symbols.field_name(type.oid, steps[0].field), &RowField::name);
            if (field != fields.end()) {
                type = field->type;
                target.column = steps[0].field;
                steps = steps.subspan(1);
                continue;
            }
            const std::string_view why = fields.empty() ? "its type {} is not a composite type"
                                                        : "there is no such column in data type {}";
            return error(fields.empty() ? SqlState::kDatatypeMismatch : SqlState::kUndefinedColumn,
                         "cannot assign to field \"{}\" of column \"{}\" because {}",
                         steps[0].field, target.column,
                         fmt::format(fmt::runtime(why), format_type({type.oid})))
                .at(target.location);
        }
        if (type.oid == type_oid::kJsonb) return type;
        if (has_native_subscript(type)) return Type{type_oid::kText};
        type = TRY(subscripted_type(type, steps.first(count), target.location));
        steps = steps.subspan(count);
    }
    return type;
}

Result<ExprPtr> assign_part(BindContext& context, ExprPtr whole, Type type,
                            ast::List<ast::IndirectionStep> steps, ExprPtr value,
                            const PartTarget& target, const Scope& scope) {
    if (steps.empty()) return convert_part(context, std::move(value), type, target);
    if (const Type base = base_type(type); base.oid != type.oid) {
        whole = TRY(context.coercer.coerce(std::move(whole), base, CastContext::kImplicit));
        ExprPtr changed = TRY(
            assign_part(context, std::move(whole), base, steps, std::move(value), target, scope));
        return context.coercer.coerce(std::move(changed), type, CastContext::kAssignment);
    }
    const std::size_t count = leading_subscripts(steps);
    if (count == 0)
        return assign_field(context, std::move(whole), type, steps, std::move(value), target,
                            scope);
    if (has_native_subscript(type)) {
        value = TRY(convert_part(context, std::move(value), {type_oid::kText}, target));
        return bind_native_subscript(context, std::move(whole), steps, std::move(value), scope,
                                     ExprPlace::kUpdateSource);
    }
    if (type.oid == type_oid::kJsonb)
        return assign_json_part(context, std::move(whole), steps, std::move(value), target, scope);
    const ast::List<ast::IndirectionStep> subscripts = steps.first(count),
                                          rest = steps.subspan(count);
    const bool slice = has_slice(subscripts);
    const Type part = TRY(subscripted_type(type, subscripts, target.location));
    if (rest.empty()) {
        value = TRY(convert_part(context, std::move(value), part, target));
    } else {
        ExprPtr element = TRY(bind_subscripts(context, whole->clone(), subscripts, scope,
                                              ExprPlace::kUpdateSource, target.location));
        value = TRY(
            assign_part(context, std::move(element), part, rest, std::move(value), target, scope));
    }
    const Type bound_type{slice ? type_oid::kInt8 : type_oid::kInt4};
    auto bounds = [&](const ast::Expr* ast::IndirectionStep::*bound) -> Result<ExprPtr> {
        std::vector<ExprPtr> all;
        for (const ast::IndirectionStep& step : subscripts) {
            if (bound == &ast::IndirectionStep::lower && step.kind == Kind::kIndex) {
                all.push_back(make_constant(Value::int8(1)));
            } else if (!(step.*bound)) {
                all.push_back(make_constant(Value::int8(kOmittedBound)));
            } else {
                ExprPtr given =
                    TRY(bind_expr(context, *(step.*bound), scope, ExprPlace::kUpdateSource));
                given = TRY(context.coercer.coerce(std::move(given), {type_oid::kInt4},
                                                   CastContext::kAssignment));
                all.push_back(TRY(
                    context.coercer.coerce(std::move(given), bound_type, CastContext::kImplicit)));
            }
        }
        return make_expr(ExprKind::kArray, {type_info(bound_type.oid).array}, std::move(all));
    };
    std::vector<ExprPtr> arguments;
    arguments.push_back(std::move(whole));
    arguments.push_back(std::move(value));
    if (slice) arguments.push_back(TRY(bounds(&ast::IndirectionStep::lower)));
    arguments.push_back(TRY(bounds(&ast::IndirectionStep::upper)));
    if (geometric_element_type(type.oid) != kInvalidOid)
        return call_builtin(context, "aerolith_shape_assign", std::move(arguments),
                            target.location);
    return make_function_call(
        {.function = Registry::instance().scalar(slice ? kArrayAssignSlice : kArrayAssign)}, type,
        std::move(arguments), target.location);
}

Result<ExprPtr> bind_part_assignment(BindContext& context, const ast::FunctionCall& call,
                                     const Scope& scope, ExprPlace place) {
    const auto& part = call.arguments[0].value->as<ast::Indirection>();
    ExprPtr whole = TRY(bind_expr(context, *part.operand, scope, place));
    ExprPtr value = TRY(bind_expr(context, *call.arguments[1].value, scope, place));
    const auto* name = part.operand->try_as<ast::ColumnRef>();
    const PartTarget target{name ? name->parts.back() : std::string_view(), part.location,
                            &part.steps.back()};
    const Type type = whole->type;
    return assign_part(context, std::move(whole), type, part.steps, std::move(value), target,
                       scope);
}

}  // namespace aerolith
