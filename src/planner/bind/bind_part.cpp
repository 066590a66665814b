#include <algorithm>

#include "functions/array/slice_bounds.h"
#include "functions/registry.h"
#include "parser/ast/call.h"
#include "planner/bind/binder.h"
#include "planner/bind/json/json_binder.h"
#include "types/own/own_types.h"
#include "types/type_info.h"

/// Fields and elements of values: read, and assigned to.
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

Error no_subscripts(Type type, int location) {
    return error(SqlState::kDatatypeMismatch,
                 "cannot subscript type {} because it does not support subscripting",
                 format_type(type))
        .at(location);
}

}  // namespace

Result<ExprPtr> Binder::bind_indirection(const ast::Expr& operand,
                                         ast::List<ast::IndirectionStep> steps, const Scope& scope,
                                         ExprPlace place, int location) {
    const bool has_own_rules = place == ExprPlace::kDefault || place == ExprPlace::kMergeWhen;
    const auto* name = has_own_rules ? nullptr : operand.try_as<ast::ColumnRef>();
    Result<ExprPtr> value = name ? bind_column_ref(*name, scope) : bind_expr(operand, scope, place);
    if (name && !value.ok())
        return JsonBinder(*this, scope, place).bind_dotted(*name, steps, value.take_error());
    return bind_steps(TRY(std::move(value)), steps, scope, place, location);
}

Result<ExprPtr> Binder::bind_steps(ExprPtr value, ast::List<ast::IndirectionStep> steps,
                                   const Scope& scope, ExprPlace place, int location) {
    while (!steps.empty()) {
        if (const Type base = base_type(value->type); base.oid != value->type.oid)
            value = TRY(coercer_.coerce(std::move(value), base, CastContext::kImplicit));
        if (steps[0].kind == Kind::kStar)
            return error(SqlState::kFeatureNotSupported,
                         "row expansion via \"*\" is not supported here")
                .at(steps[0].location);
        const std::size_t count = leading_subscripts(steps);
        if (count == 0 && JsonBinder::is_json(value->type.oid))
            return JsonBinder(*this, scope, place).bind_accessors(std::move(value), steps);
        value = count == 0 ? TRY(select_field(std::move(value), steps[0].field, steps[0].location))
                           : TRY(bind_subscripts(std::move(value), steps.first(count), scope, place,
                                                 location));
        steps = steps.subspan(std::max<std::size_t>(count, 1));
    }
    return value;
}

Result<Type> Binder::type_of_part(Type type, ast::List<ast::IndirectionStep> steps,
                                  PartTarget target) const {
    while (!steps.empty()) {
        type = base_type(type);
        const std::size_t count = leading_subscripts(steps);
        if (count == 0) {
            const std::vector<RowField> fields = fields_of_type(type.oid);
            const auto field = std::ranges::find(fields, steps[0].field, &RowField::name);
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
        const TypeInfo& info = type_info(type.oid);
        if (info.category != 'A') return no_subscripts({type.oid}, target.location);
        if (!has_slice(steps.first(count))) type = {info.element, type.typmod};
        steps = steps.subspan(count);
    }
    return type;
}

/// What is assigned to a part, as the part's type.
Result<ExprPtr> Binder::convert_part(ExprPtr value, Type type, const PartTarget& target) {
    if (!coercer_.can_coerce(value->type.oid, type.oid, CastContext::kAssignment)) {
        const std::string types =
            fmt::format("type {} but expression is of type {}", format_type({type.oid}),
                        format_type({value->type.oid}));
        return (is_subscript(*target.last)
                    ? error(SqlState::kDatatypeMismatch,
                            "subscripted assignment to \"{}\" requires {}", target.column, types)
                    : error(SqlState::kDatatypeMismatch, "subfield \"{}\" is of {}",
                            target.last->field, types))
            .hint("You will need to rewrite or cast the expression.")
            .at(value->location);
    }
    return coercer_.coerce(std::move(value), type, CastContext::kAssignment);
}

Result<ExprPtr> Binder::assign_part(ExprPtr whole, Type type, ast::List<ast::IndirectionStep> steps,
                                    ExprPtr value, const PartTarget& target, const Scope& scope) {
    if (steps.empty()) return convert_part(std::move(value), type, target);
    if (const Type base = base_type(type); base.oid != type.oid) {
        whole = TRY(coercer_.coerce(std::move(whole), base, CastContext::kImplicit));
        ExprPtr changed =
            TRY(assign_part(std::move(whole), base, steps, std::move(value), target, scope));
        return coercer_.coerce(std::move(changed), type, CastContext::kAssignment);
    }
    const std::size_t count = leading_subscripts(steps);
    if (count == 0)
        return assign_field(std::move(whole), type, steps, std::move(value), target, scope);
    if (type.oid == type_oid::kJsonb)
        return assign_json_part(std::move(whole), steps, std::move(value), target, scope);
    const TypeInfo& info = type_info(type.oid);
    if (info.category != 'A') return no_subscripts({type.oid}, target.location);
    const ast::List<ast::IndirectionStep> subscripts = steps.first(count),
                                          rest = steps.subspan(count);
    const bool slice = has_slice(subscripts);
    const Type part = slice ? type : Type{info.element, type.typmod};
    if (rest.empty()) {
        value = TRY(convert_part(std::move(value), part, target));
    } else {
        ExprPtr element = TRY(bind_subscripts(whole->clone(), subscripts, scope,
                                              ExprPlace::kUpdateSource, target.location));
        value = TRY(assign_part(std::move(element), part, rest, std::move(value), target, scope));
    }
    auto bounds = [&](const ast::Expr* ast::IndirectionStep::*bound) -> Result<ExprPtr> {
        std::vector<ExprPtr> all;
        for (const ast::IndirectionStep& step : subscripts) {
            const Type int4{type_oid::kInt4};
            const bool starts_at_one =
                bound == &ast::IndirectionStep::lower && step.kind == Kind::kIndex;
            all.push_back(starts_at_one ? make_constant(Value::int4(1))
                          : !(step.*bound)
                              ? make_constant(Value::int4(kOmittedBound))
                              : TRY(coercer_.coerce(
                                    TRY(bind_expr(*(step.*bound), scope, ExprPlace::kUpdateSource)),
                                    int4, CastContext::kAssignment)));
        }
        return make_expr(ExprKind::kArray, {type_oid::kInt4Array}, std::move(all));
    };
    std::vector<ExprPtr> arguments;
    arguments.push_back(std::move(whole));
    arguments.push_back(std::move(value));
    if (slice) arguments.push_back(TRY(bounds(&ast::IndirectionStep::lower)));
    arguments.push_back(TRY(bounds(&ast::IndirectionStep::upper)));
    ExprPtr changed = make_expr(ExprKind::kFunction, type, std::move(arguments), target.location);
    changed->payload = FunctionCall{
        .function = Registry::instance().scalar(slice ? kArrayAssignSlice : kArrayAssign)};
    return changed;
}

/// The row with all its fields, one of them changed.
Result<ExprPtr> Binder::assign_field(ExprPtr whole, Type type,
                                     ast::List<ast::IndirectionStep> steps, ExprPtr value,
                                     const PartTarget& target, const Scope& scope) {
    TRY(type_of_part(type, steps.first(1), target));
    std::vector<ExprPtr> fields;
    RowCall row;
    const std::vector<RowField> known = fields_of_type(type.oid);
    for (std::size_t i = 0; i < known.size(); ++i) {
        ExprPtr field = field_of(whole->clone(), i, known[i].type, target.location);
        if (known[i].name == steps[0].field) {
            const PartTarget inner{steps[0].field, target.location, target.last};
            field = TRY(assign_part(std::move(field), known[i].type, steps.subspan(1),
                                    std::move(value), inner, scope));
        }
        fields.push_back(std::move(field));
        row.names.push_back(known[i].name);
    }
    ExprPtr changed = make_expr(ExprKind::kRow, type, std::move(fields), target.location);
    changed->payload = std::move(row);
    return changed;
}

/// aerolith_assign_part(variable[1].field, value): what the variable then is. For functions'
/// assignments.
Result<ExprPtr> Binder::bind_part_assignment(const ast::FunctionCall& call, const Scope& scope,
                                             ExprPlace place) {
    const auto& part = call.arguments[0].value->as<ast::Indirection>();
    ExprPtr whole = TRY(bind_expr(*part.operand, scope, place));
    ExprPtr value = TRY(bind_expr(*call.arguments[1].value, scope, place));
    const auto* name = part.operand->try_as<ast::ColumnRef>();
    const PartTarget target{name ? name->parts.back() : std::string_view(), part.location,
                            &part.steps.back()};
    const Type type = whole->type;
    return assign_part(std::move(whole), type, part.steps, std::move(value), target, scope);
}

}  // namespace aerolith
