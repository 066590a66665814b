#include "planner/bind/expr/arrays.h"

#include "planner/bind/call/calls.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/expr/native_subscripts.h"
#include "planner/bind/resolve.h"
#include "planner/logical/make.h"
#include "types/array/stacked_arrays.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

Result<ExprPtr> bind_json_path(BindContext& context, ExprPtr json,
                               ast::List<ast::IndirectionStep> steps, const Scope& scope,
                               ExprPlace place) {
    ExprPtr keys = TRY(json_subscripts(context, steps, scope, place));
    return make_operator("#>", std::move(json), std::move(keys), context.coercer,
                         steps[0].location);
}

}  // namespace

Result<ExprPtr> bind_array(BindContext& context, const ast::ArrayExpr& array, const Scope& scope,
                           ExprPlace place, Oid wanted) {
    std::vector<ExprPtr> elements;
    bool nested = false;
    for (const ast::Expr* element : array.elements) {
        const auto* inner = element->try_as<ast::ArrayExpr>();
        nested = nested || inner;
        elements.push_back(inner ? TRY(bind_array(context, *inner, scope, place, wanted))
                                 : TRY(bind_expr(context, *element, scope, place)));
        const TypeInfo& type = type_info(elements.back()->type.oid);
        nested = nested || (type.element != kInvalidOid && type.name.starts_with('_'));
    }
    if (nested) {
        // Nested arrays add a dimension, so the result has the same array type as they do.
        for (std::size_t i = 0; wanted != kInvalidOid && i < elements.size(); ++i) {
            // An array of a domain over an array has arrays as its elements.
            if (type_info(wanted).category == 'A') break;
            elements[i] = TRY(context.coercer.coerce(
                std::move(elements[i]), {type_info(wanted).array}, CastContext::kExplicit));
        }
        Oid type = TRY(context.coercer.common_type(condition_list(elements), "ARRAY"));
        for (ExprPtr& element : elements)
            element = TRY(context.coercer.coerce_to_common(std::move(element), type, "ARRAY"));
        return make_expr(ExprKind::kArray, {type}, std::move(elements), array.location);
    }
    Oid type = wanted;
    if (type == kInvalidOid) {
        if (elements.empty()) {
            return error(SqlState::kIndeterminateDatatype, "cannot determine type of empty array")
                .hint("Explicitly cast to the desired type, for example ARRAY[]::integer[].")
                .at(array.location);
        }
        type = TRY(context.coercer.common_type(condition_list(elements), "ARRAY"));
    }
    Oid array_type = type_info(type).array;
    if (array_type == kInvalidOid) {
        return error(SqlState::kUndefinedObject, "could not find array type for data type {}",
                     format_type({type}))
            .at(array.location);
    }
    for (ExprPtr& element : elements) {
        element =
            wanted == kInvalidOid
                ? TRY(context.coercer.coerce_to_common(std::move(element), type, "ARRAY"))
                : TRY(context.coercer.coerce(std::move(element), {type}, CastContext::kExplicit));
    }
    std::int32_t typmod = wanted == kInvalidOid ? elements.front()->type.typmod : -1;
    for (const ExprPtr& each : elements)
        if (each->type.typmod != typmod) typmod = -1;
    return make_expr(ExprKind::kArray, {array_type, typmod}, std::move(elements), array.location);
}

Result<ExprPtr> json_subscripts(BindContext& context, ast::List<ast::IndirectionStep> steps,
                                const Scope& scope, ExprPlace place) {
    const Type text{type_oid::kText}, path_type{type_info(type_oid::kText).array};
    std::vector<ExprPtr> path;
    for (const ast::IndirectionStep& step : steps) {
        if (step.kind == ast::IndirectionStep::Kind::kField ||
            step.kind == ast::IndirectionStep::Kind::kStar)
            return not_supported("assignment to a jsonb member using dot notation", step.location);
        if (step.kind == ast::IndirectionStep::Kind::kSlice) {
            const ast::Expr* bound = step.upper ? step.upper : step.lower;
            return error(SqlState::kDatatypeMismatch, "jsonb subscript does not support slices")
                .at(bound ? bound->location : -1);
        }
        ExprPtr key = TRY(
            context.coercer.resolve_unknown(TRY(bind_expr(context, *step.upper, scope, place))));
        const bool is_number =
            context.coercer.can_coerce(key->type.oid, type_oid::kInt4, CastContext::kImplicit);
        if (!is_number &&
            !context.coercer.can_coerce(key->type.oid, text.oid, CastContext::kImplicit)) {
            return error(SqlState::kDatatypeMismatch, "subscript type {} is not supported",
                         format_type({key->type.oid}))
                .hint("jsonb subscript must be coercible to either integer or text.")
                .at(key->location);
        }
        path.push_back(TRY(context.coercer.coerce(std::move(key), text, CastContext::kExplicit)));
    }
    return make_expr(ExprKind::kArray, path_type, std::move(path), steps[0].location);
}

Error no_subscripts(Type type, int location) {
    return error(SqlState::kDatatypeMismatch,
                 "cannot subscript type {} because it does not support subscripting",
                 format_type(type))
        .at(location);
}

Oid geometric_element_type(Oid type) {
    constexpr Oid kPoint = 600, kSegment = 601, kBox = 603, kLine = 628;
    if (type == kPoint || type == kLine) return type_oid::kFloat8;
    return type == kSegment || type == kBox ? kPoint : kInvalidOid;
}

Result<ExprPtr> bind_subscripts(BindContext& context, ExprPtr operand,
                                ast::List<ast::IndirectionStep> steps, const Scope& scope,
                                ExprPlace place, int location) {
    const bool slice = std::ranges::find(steps, ast::IndirectionStep::Kind::kSlice,
                                         &ast::IndirectionStep::kind) != steps.end();
    if (operand->type.oid == type_oid::kName ||
        geometric_element_type(operand->type.oid) != kInvalidOid) {
        if (slice)
            return Error(SqlState::kFeatureNotSupported,
                         "slices of fixed-length arrays not implemented");
        operand = TRY(
            call_builtin(context, "aerolith_fixed_array", expr_list(std::move(operand)), location));
    }
    if (has_native_subscript(operand->type))
        return bind_native_subscript(context, std::move(operand), steps, nullptr, scope, place);
    const Type array_type = operand->type;
    const TypeInfo& info = type_info(array_type.oid);
    if (array_type.oid == type_oid::kJsonb)
        return bind_json_path(context, std::move(operand), steps, scope, place);
    if (info.category != 'A') return no_subscripts({array_type.oid}, location);
    if (std::ssize(steps) > kMaxArrayDimensions) return too_many_dimensions(steps.size());
    std::vector<ExprPtr> children;
    children.push_back(std::move(operand));
    auto subscript = [&](const ast::Expr* bound) -> Result<ExprPtr> {
        if (!bound) return make_constant(Value::null({type_oid::kVoid}));
        return context.coercer.coerce(TRY(bind_expr(context, *bound, scope, place)),
                                      {type_oid::kInt4}, CastContext::kAssignment);
    };
    for (const ast::IndirectionStep& step : steps) {
        if (slice) {
            bool index_only = step.kind == ast::IndirectionStep::Kind::kIndex;
            children.push_back(index_only ? make_constant(Value::int4(1))
                                          : TRY(subscript(step.lower)));
        }
        children.push_back(TRY(subscript(step.upper)));
    }
    return make_expr(ExprKind::kSubscript,
                     slice ? array_type : Type{info.element, array_type.typmod},
                     std::move(children), location, slice);
}

}  // namespace aerolith
