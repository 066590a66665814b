#include "planner/bind/expr/operators.h"

#include "planner/bind/call/calls.h"
#include "planner/bind/call/inline_call.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/expr/let.h"
#include "planner/bind/expr/rows.h"
#include "planner/bind/expr/sub_links.h"
#include "planner/bind/resolve.h"
#include "planner/logical/make.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

/// Builds (a, b) < (c, d) as a single operator between two rows, for deparsing.
Result<ExprPtr> record_row_comparison(BindContext& context, std::string_view name,
                                      const ast::RowExpr& left, const ast::RowExpr& right,
                                      const Scope& scope, ExprPlace place) {
    const OperatorSpec* op = nullptr;
    std::vector<ExprPtr> lefts = TRY(bind_row_fields(context, left.fields, scope, place));
    std::vector<ExprPtr> rights = TRY(bind_row_fields(context, right.fields, scope, place));
    for (std::size_t i = 0; i < lefts.size(); ++i) {
        ExprPtr pair = TRY(
            make_operator(name, std::move(lefts[i]), std::move(rights.at(i)), context.coercer, -1));
        op = pair->call().op;
        lefts[i] = std::move(pair->children[0]);
        rights[i] = std::move(pair->children[1]);
    }
    return make_function_call(
        {nullptr, op}, {type_oid::kBool},
        expr_list(make_expr(ExprKind::kRow, {type_oid::kRecord}, std::move(lefts)),
                  make_expr(ExprKind::kRow, {type_oid::kRecord}, std::move(rights))));
}

Result<ExprPtr> bind_row_comparison(BindContext& context, std::string_view name,
                                    const ast::RowExpr& left, const ast::RowExpr& right,
                                    const Scope& scope, ExprPlace place, int location) {
    bool ordered = name != "=" && name != "<>";
    if (context.recorder.is_on() && ordered)
        return record_row_comparison(context, name, left, right, scope, place);
    const SetCalls calls = context.set_calls;
    std::vector<ExprPtr> first = TRY(bind_row_fields(context, left.fields, scope, place)),
                         second = TRY(bind_row_fields(context, right.fields, scope, place));
    if (context.set_calls.any_since(calls)) return set_in_row_comparison(location);
    return compare_rows(context, name, std::move(first), std::move(second), location);
}

Result<ExprPtr> bind_between(BindContext& context, const ast::Operator& op, const Scope& scope,
                             ExprPlace place) {
    auto bound = [&](std::string_view name, const ast::Expr& limit) -> Result<ExprPtr> {
        if (op.left->is<ast::RowExpr>() && limit.is<ast::RowExpr>())
            return bind_row_comparison(context, name, op.left->as<ast::RowExpr>(),
                                       limit.as<ast::RowExpr>(), scope, place, op.location);
        ExprPtr operand = TRY(bind_expr(context, *op.left, scope, place));
        return make_operator(name, std::move(operand), TRY(bind_expr(context, limit, scope, place)),
                             context.coercer, op.location);
    };
    using Kind = ast::OperatorKind;
    bool negated = op.op_kind == Kind::kNotBetween || op.op_kind == Kind::kNotBetweenSymmetric;
    bool symmetric =
        op.op_kind == Kind::kBetweenSymmetric || op.op_kind == Kind::kNotBetweenSymmetric;
    auto range = [&](const ast::Expr& low, const ast::Expr& high) -> Result<ExprPtr> {
        std::vector<ExprPtr> both;
        both.push_back(TRY(bound(negated ? "<" : ">=", low)));
        both.push_back(TRY(bound(negated ? ">" : "<=", high)));
        return make_expr(negated ? ExprKind::kOr : ExprKind::kAnd, {type_oid::kBool},
                         std::move(both), op.location);
    };
    const SetCalls calls = context.set_calls;
    ExprPtr test = TRY(range(*op.list[0], *op.list[1]));
    TRY(context.set_calls.reject_boolean_calls_since(calls, negated ? "OR" : "AND"));
    if (!symmetric) return test;
    ExprPtr reversed = TRY(range(*op.list[1], *op.list[0]));
    return make_connective(negated ? ExprKind::kAnd : ExprKind::kOr,
                           expr_list(std::move(test), std::move(reversed)), op.location);
}

ExprPtr boolean_of(ExprKind kind, ExprPtr operand, int location) {
    return make_expr(kind, {type_oid::kBool}, expr_list(std::move(operand)), location);
}

/// IS [NOT] DISTINCT FROM. Two row constructors are compared field by field.
Result<ExprPtr> bind_distinct(BindContext& context, const ast::Operator& op, const Scope& scope,
                              ExprPlace place) {
    const bool negated = op.op_kind == ast::OperatorKind::kNotDistinct;
    std::vector<ExprPtr> left, right;
    if (op.left->is<ast::RowExpr>() && op.right->is<ast::RowExpr>()) {
        left = TRY(bind_row_fields(context, op.left->as<ast::RowExpr>().fields, scope, place));
        right = TRY(bind_row_fields(context, op.right->as<ast::RowExpr>().fields, scope, place));
        if (left.size() != right.size())
            return Error(SqlState::kSyntaxError, "unequal number of entries in row expressions")
                .at(op.location);
    } else {
        left.push_back(TRY(bind_expr(context, *op.left, scope, place)));
        right.push_back(TRY(bind_expr(context, *op.right, scope, place)));
        // A NULL with a cast needs an equality operator, like any other value.
        const auto is_bare_null = [](const Expr& operand) {
            return operand.is_null_constant() && operand.type.oid == type_oid::kUnknown;
        };
        if (is_bare_null(*left[0]) || is_bare_null(*right[0])) {
            ExprPtr tested = std::move(is_bare_null(*right[0]) ? left[0] : right[0]);
            return boolean_of(negated ? ExprKind::kIsNull : ExprKind::kIsNotNull,
                              TRY(context.coercer.resolve_unknown(std::move(tested))), op.location);
        }
    }
    std::vector<ExprPtr> tests;
    for (std::size_t i = 0; i < left.size(); ++i) {
        ExprPtr equal = TRY(make_operator("=", std::move(left[i]), std::move(right[i]),
                                          context.coercer, op.location));
        tests.push_back(boolean_of(ExprKind::kDistinct, std::move(equal), op.location));
    }
    if (tests.empty()) tests.push_back(make_constant(Value::boolean(false), op.location));
    ExprPtr any = make_connective(ExprKind::kOr, std::move(tests), op.location);
    return negated ? boolean_of(ExprKind::kNot, std::move(any), op.location) : std::move(any);
}

Result<ExprPtr> bind_any_all(BindContext& context, ExprPtr scalar, ExprPtr array,
                             std::string_view name, bool all, int location) {
    if (array->type.oid == type_oid::kUnknown) {
        // An untyped literal becomes an array of the operator's right operand type.
        const Oid wanted = TRY(resolve_operator(name, scalar->type.oid, type_oid::kUnknown,
                                                context.coercer, location, OperatorUse::kWritten))
                               .argument_types.back();
        const Oid element = wanted == type_oid::kRecord ? scalar->type.oid : wanted;
        Oid array_type = type_info(element).array;
        if (array_type != kInvalidOid)
            array =
                TRY(context.coercer.coerce(std::move(array), {array_type}, CastContext::kImplicit));
    }
    if (const Type base = base_type(array->type); base.oid != array->type.oid)
        array = TRY(context.coercer.coerce(std::move(array), base, CastContext::kImplicit));
    Oid element = find_type(array->type.oid) ? type_info(array->type.oid).element : kInvalidOid;
    if (element == kInvalidOid || type_info(array->type.oid).category != 'A') {
        return error(SqlState::kWrongObjectType, "op ANY/ALL (array) requires array on right side")
            .at(location);
    }
    ResolvedScalar resolved = TRY(resolve_operator(name, scalar->type.oid, element, context.coercer,
                                                   location, OperatorUse::kWritten));
    if (resolved.result != type_oid::kBool) {
        return error(SqlState::kWrongObjectType,
                     "op ANY/ALL (array) requires operator to yield boolean")
            .at(location);
    }
    std::vector<ExprPtr> children;
    children.push_back(
        TRY(context.coercer.coerce_argument(std::move(scalar), resolved.argument_types[0])));
    if (resolved.argument_types[1] != element) {
        Oid wanted = type_info(resolved.argument_types[1]).array;
        if (wanted == kInvalidOid)
            return not_supported(
                "ANY/ALL with an operator whose right operand type has no array type", location);
        array = TRY(context.coercer.coerce(std::move(array), {wanted}, CastContext::kImplicit));
    }
    children.push_back(std::move(array));
    return make_expr(ExprKind::kAnyAll, {type_oid::kBool}, std::move(children), location,
                     AnyAllCall{resolved.function, resolved.op, all});
}

Result<ExprPtr> bind_in_list(BindContext& context, const ast::Operator& op, const Scope& scope,
                             ExprPlace place) {
    std::string_view name = op.name.base();
    bool negated = name == "<>";
    if (op.left->is<ast::RowExpr>()) {
        std::vector<ExprPtr> parts;
        for (const ast::Expr* item : op.list) {
            if (!item->is<ast::RowExpr>())
                return error(SqlState::kSyntaxError, "unequal number of entries in row expressions")
                    .at(item->location);
            parts.push_back(
                TRY(bind_row_comparison(context, name, op.left->as<ast::RowExpr>(),
                                        item->as<ast::RowExpr>(), scope, place, op.location)));
        }
        return make_connective(negated ? ExprKind::kAnd : ExprKind::kOr, std::move(parts),
                               op.location);
    }
    // Elements without columns become one array when they share a type with the operand, as in
    // PostgreSQL.
    ExprPtr operand = TRY(bind_expr(context, *op.left, scope, place));
    std::vector<ExprPtr> simple, others;
    for (const ast::Expr* item : op.list) {
        ExprPtr bound = TRY(bind_expr(context, *item, scope, place));
        bool reads_row =
            contains_kind(*bound, ExprKind::kColumn) || contains_kind(*bound, ExprKind::kSubquery);
        (reads_row ? others : simple).push_back(std::move(bound));
    }
    return compare_with_list(context, std::move(operand), std::move(simple), std::move(others),
                             name, op.location);
}

}  // namespace

Result<ExprPtr> compare_with_list(BindContext& context, ExprPtr operand,
                                  std::vector<ExprPtr> constants, std::vector<ExprPtr> others,
                                  std::string_view name, int location) {
    const bool negated = name == "<>";
    std::vector<ExprPtr> parts;
    if (constants.size() > 1) {
        std::vector<const Expr*> all{operand.get()};
        for (const ExprPtr& item : constants) all.push_back(item.get());
        Result<Oid> common = context.coercer.common_type(all, "IN");
        Oid array_type = common.ok() && find_type(*common) && *common != type_oid::kInt2Vector
                             ? type_info(*common).array
                             : kInvalidOid;
        const auto fits = [&](const Expr* each) {
            return context.coercer.can_coerce(each->type.oid, *common, CastContext::kImplicit);
        };
        if (array_type != kInvalidOid && std::ranges::all_of(all, fits)) {
            for (ExprPtr& item : constants)
                item = TRY(context.coercer.coerce_to_common(std::move(item), *common, "IN"));
            ExprPtr array =
                make_expr(ExprKind::kArray, {array_type}, std::move(constants), location);
            parts.push_back(TRY(bind_any_all(context, operand->clone(), std::move(array), name,
                                             negated, location)));
            constants.clear();
        }
    }
    for (std::vector<ExprPtr>* rest : {&constants, &others}) {
        for (ExprPtr& item : *rest) {
            parts.push_back(TRY(
                make_operator(name, operand->clone(), std::move(item), context.coercer, location)));
        }
    }
    return make_connective(negated ? ExprKind::kAnd : ExprKind::kOr, std::move(parts), location);
}

Result<ExprPtr> bind_bool(BindContext& context, const ast::BoolExpr& expr, const Scope& scope,
                          ExprPlace place) {
    static constexpr std::string_view kNames[] = {"AND", "OR", "NOT"};
    static constexpr ExprKind kKinds[] = {ExprKind::kAnd, ExprKind::kOr, ExprKind::kNot};
    auto op = static_cast<int>(expr.op);
    std::vector<ExprPtr> children;
    const SetCalls calls = context.set_calls;
    for (const ast::Expr* argument : expr.arguments) {
        children.push_back(TRY(bind_boolean(context, *argument, scope, place, kNames[op])));
    }
    TRY(context.set_calls.reject_boolean_calls_since(calls, kNames[op]));
    return make_expr(kKinds[op], {type_oid::kBool}, std::move(children), expr.location);
}

Result<ExprPtr> bind_operator(BindContext& context, const ast::Operator& op, const Scope& scope,
                              ExprPlace place) {
    using Kind = ast::OperatorKind;
    std::string_view name = op.name.base();
    TRY(context.names.use_schema_of(op.name));
    const std::string full_name = operator_text(op.name);
    switch (op.op_kind) {
        case Kind::kIn:
            return bind_in_list(context, op, scope, place);
        case Kind::kBetween:
        case Kind::kNotBetween:
        case Kind::kBetweenSymmetric:
        case Kind::kNotBetweenSymmetric:
            return bind_between(context, op, scope, place);
        case Kind::kDistinct:
        case Kind::kNotDistinct:
            return bind_distinct(context, op, scope, place);
        case Kind::kAny:
        case Kind::kAll: {
            ExprPtr scalar = TRY(bind_expr(context, *op.left, scope, place));
            ExprPtr array = TRY(bind_expr(context, *op.right, scope, place));
            return bind_any_all(context, std::move(scalar), std::move(array), full_name,
                                op.op_kind == Kind::kAll, op.location);
        }
        default:
            break;
    }
    if (op.left && op.left->is<ast::RowExpr>() && op.right->is<ast::RowExpr>() &&
        op.op_kind == Kind::kPlain) {
        return bind_row_comparison(context, name, op.left->as<ast::RowExpr>(),
                                   op.right->as<ast::RowExpr>(), scope, place, op.location);
    }
    if (op.left && op.left->is<ast::RowExpr>() && op.right->is<ast::SubLink>() &&
        op.op_kind == Kind::kPlain &&
        op.right->as<ast::SubLink>().sub_kind == ast::SubLinkKind::kScalar) {
        return bind_row_sub_link_comparison(context, name, op.left->as<ast::RowExpr>(),
                                            op.right->as<ast::SubLink>(), scope, place,
                                            op.location);
    }
    ExprPtr left;
    if (op.left) left = TRY(bind_expr(context, *op.left, scope, place));
    ExprPtr right = TRY(bind_expr(context, *op.right, scope, place));
    if (op.op_kind == Kind::kNullIf) {
        Let let;
        if (!context.recorder.is_on()) left = let.share(std::move(left));
        ExprPtr equality = TRY(
            make_operator("=", std::move(left), std::move(right), context.coercer, op.location));
        // The result is the first argument after coercion for the comparison, so 'a' compared with text is text.
        ExprPtr first = equality->children.front()->clone();
        const Type type = first->type;
        return std::move(let).around(make_expr(ExprKind::kNullIf, type,
                                               expr_list(std::move(equality), std::move(first)),
                                               op.location));
    }
    const std::size_t known_routines = context.uses.routines().size();
    ExprPtr call = TRY(make_operator(full_name, std::move(left), std::move(right), context.coercer,
                                     op.location, OperatorUse::kStandalone));
    if (call->kind == ExprKind::kSetFunction) {
        TRY(use_set_operator(context, *call, place));
        return call;
    }
    TRY(bind_native_call(context, *call));
    const Routine* routine = call->call().function->routine;
    ExprPtr inlined =
        routine ? inline_call(context, *routine, known_routines, call->children, op.location)
                : nullptr;
    return inlined ? std::move(inlined) : std::move(call);
}

}  // namespace aerolith
