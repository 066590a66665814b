#include "catalog/routine.h"
#include "planner/logical/cast_value.h"
#include "planner/logical/comparisons.h"
#include "planner/logical/make.h"
#include "planner/logical/operator_order.h"
#include "planner/rules/rule.h"
#include "types/array/array.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

bool is_fixed(const ExprPtr& expr) {
    return expr->is_constant() ||
           (expr->kind == ExprKind::kArray && std::ranges::all_of(expr->children, is_fixed));
}

/// Returns whether the expression has a constant subexpression whose folding failed or will fail.
bool has_failed(const Expr& expr) {
    return any_node(expr, [](const Expr& node) {
        return is_constant_cast(node) ||
               (node.kind == ExprKind::kFunction && !node.children.empty() &&
                node.call().function->spec->volatility == Volatility::kImmutable &&
                std::ranges::all_of(node.children, is_fixed));
    });
}

/// Evaluates an immutable function over constants. A call that fails is left to execution, which may never reach it:
/// SELECT CASE WHEN false THEN 1/0 END
void fold_call(ExprPtr& expr, EvalContext& eval) {
    const FunctionSpec& spec = *expr->call().function->spec;
    // A strict function with a NULL argument is never called. Fold it unless another argument would raise an error.
    if (spec.nulls == Nulls::kReturnNull &&
        std::ranges::any_of(expr->children, &Expr::is_null_constant)) {
        if (std::ranges::any_of(expr->children,
                                [](const ExprPtr& child) { return has_failed(*child); }))
            return;
        expr = make_constant(Value::null(expr->type), expr->location);
        return;
    }
    if (spec.volatility != Volatility::kImmutable || is_session_routine(*expr->call().function) ||
        !std::ranges::all_of(expr->children, &Expr::is_constant))
        return;
    if (spreads_array(*expr) || may_compare_user_bounds(*expr)) return;
    Type type = expr->type;
    std::vector<Vector> arguments;
    for (const ExprPtr& child : expr->children)
        arguments.push_back(Vector::constant(child->value()));
    Vector out(type);
    if (!call_function(*expr->call().function, eval, arguments, 1, out).ok()) return;
    Value value = out.value(0);
    value.set_type(type);
    expr = make_constant(std::move(value), expr->location);
}

/// Folds an operand such as ARRAY[1, 2], because statistics and indexes can use only a constant array.
void fold_array(ExprPtr& expr) {
    if (expr->kind != ExprKind::kArray) return;
    ArrayBuilder array(type_info(expr->type.oid).element);
    for (const ExprPtr& element : expr->children) {
        if (!element->is_constant() || element->type.oid == expr->type.oid) return;
        array.add_value(element->value());
    }
    expr = make_constant(array.to_value(expr->type), expr->location);
}

void fold_cast(ExprPtr& expr, EvalContext& eval) {
    if (!is_constant_cast(*expr)) return;
    if (Result<Value> value = cast_value(*expr, expr->children[0]->value(), eval.format());
        value.ok())
        expr = make_constant(std::move(*value), expr->location);
}

/// '{1,2}'::text[]::int[], element by element.
void fold_array_cast(ExprPtr& expr, EvalContext& eval) {
    constexpr double kMaxElements = 10'000;
    const Expr &array = *expr->children[0], &cast = *expr->children[1];
    if (!array.is_non_null_constant() || estimated_length(array) > kMaxElements ||
        contains_kind(cast, ExprKind::kArrayCast))
        return;
    const ArrayView view(array.value().as<std::string_view>());
    const Type from{view.element_type()};
    ArrayBuilder builder(cast.type.oid);
    for (ArrayView::Cursor at = view.elements(); at.next();) {
        ExprPtr element = cast.clone();
        rewrite(element, [&](ExprPtr& node) {
            if (node->kind != ExprKind::kElement) return;
            node = make_constant(
                at.is_null() ? Value::null(node->type)
                             : Value::from(node->type, type_info(from.oid).physical, at.datum()));
        });
        fold_expression(element, eval);
        if (!element->is_constant()) return;
        builder.add_value(element->value());
    }
    expr = make_constant(builder.to_value(expr->type, view.dimensions()), expr->location);
}

void fold_logic(ExprPtr& expr) {
    bool is_and = expr->kind == ExprKind::kAnd;
    std::vector<ExprPtr> kept;
    for (ExprPtr& child : expr->children) {
        if (child->is_non_null_constant()) {
            if (child->value().as<bool>() == is_and) continue;
            expr = make_constant(Value::boolean(!is_and), expr->location);
            return;
        }
        kept.push_back(std::move(child));
    }
    if (kept.empty())
        expr = make_constant(Value::boolean(is_and), expr->location);
    else if (kept.size() == 1)
        expr = std::move(kept.front());
    else
        expr->children = std::move(kept);
}

/// x = true is x, and x = false is NOT x, so that conditions and index predicates have one form.
void fold_boolean_equality(ExprPtr& expr) {
    constexpr Oid kBoolEqual = 91, kBoolNotEqual = 85;
    const OperatorSpec* op = called_operator(*expr);
    if (!op || (op->oid != kBoolEqual && op->oid != kBoolNotEqual)) return;
    const std::size_t side = expr->children[1]->is_constant();
    const Expr& constant = *expr->children[side];
    if (!constant.is_non_null_constant()) return;
    const bool keeps_value = constant.value().as<bool>() == (op->oid == kBoolEqual);
    ExprPtr other = std::move(expr->children[1 - side]);
    expr = keeps_value ? std::move(other)
                       : make_expr(ExprKind::kNot, expr->type, expr_list(std::move(other)));
}

void fold_null_test(ExprPtr& expr) {
    const Expr& tested = *expr->children.front();
    // For a composite value the test looks at the fields.
    const char kind = type_info(base_type(tested.type).oid).kind;
    if (tested.is_constant() && (tested.is_null_constant() || (kind != 'c' && kind != 'p')))
        expr = make_constant(
            Value::boolean(tested.is_null_constant() == (expr->kind == ExprKind::kIsNull)),
            expr->location);
}

/// Removes the leading NULL constants, and everything after a constant that is then first.
void fold_coalesce(ExprPtr& expr) {
    std::vector<ExprPtr>& values = expr->children;
    while (values.size() > 1 && values.front()->is_null_constant()) values.erase(values.begin());
    if ((values.size() == 1 || values.front()->is_constant()) && values.front()->type == expr->type)
        expr = ExprPtr(std::move(values.front()));
}

/// Removes the leading branches whose condition is a constant.
void fold_case(ExprPtr& expr) {
    std::vector<ExprPtr>& parts = expr->children;
    std::size_t first = 0;
    while (first + 1 < parts.size() && parts[first]->is_constant()) {
        if (!parts[first]->is_null_constant() && parts[first]->value().as<bool>()) break;
        first += 2;
    }
    const std::size_t chosen = first + 1 == parts.size() ? first : first + 1;
    if (chosen < parts.size() && (chosen == first || parts[first]->is_constant()) &&
        parts[chosen]->type == expr->type)
        expr = ExprPtr(std::move(parts[chosen]));
}

void fold(ExprPtr& expr, EvalContext& eval) {
    switch (expr->kind) {
        case ExprKind::kFunction:
            if (expr->call().op) std::ranges::for_each(expr->children, fold_array);
            fold_call(expr, eval);
            fold_boolean_equality(expr);
            break;
        case ExprKind::kInOut:
        case ExprKind::kTypmod:
            fold_cast(expr, eval);
            break;
        case ExprKind::kArrayCast:
            fold_array_cast(expr, eval);
            break;
        case ExprKind::kAnyAll:
            fold_array(expr->children[1]);
            break;
        case ExprKind::kIsNull:
        case ExprKind::kIsNotNull:
            fold_null_test(expr);
            break;
        case ExprKind::kCoalesce:
            fold_coalesce(expr);
            break;
        case ExprKind::kCase:
            fold_case(expr);
            break;
        case ExprKind::kAnd:
        case ExprKind::kOr:
            fold_logic(expr);
            break;
        case ExprKind::kNot:
            if (!expr->children.front()->is_constant()) break;
            if (expr->children.front()->value().is_null())
                expr = std::move(expr->children.front());
            else
                expr = make_constant(Value::boolean(!expr->children.front()->value().as<bool>()),
                                     expr->location);
            break;
        case ExprKind::kRelabel:
            if (expr->children.front()->is_constant()) {
                Value value = expr->children.front()->value();
                value.set_type(expr->type);
                expr = make_constant(std::move(value), expr->location);
            }
            break;
        default:
            break;
    }
}

/// A condition that is never true makes the others unnecessary: WHERE false AND 1 / n = 1
void fold_conditions(std::vector<ExprPtr>& conditions) {
    auto never = std::ranges::find_if(conditions, [](const ExprPtr& condition) {
        return condition->is_constant() &&
               (condition->value().is_null() || !condition->value().as<bool>());
    });
    if (never == conditions.end()) return;
    ExprPtr kept = std::move(*never);
    conditions.clear();
    conditions.push_back(std::move(kept));
}

/// Folding can turn a condition into an AND, or into true: WHERE NULL IS NULL OR a = 1
void flatten_conditions(std::vector<ExprPtr>& conditions) {
    for (ExprPtr& condition : std::exchange(conditions, {}))
        if (!condition->is_non_null_constant() || !condition->value().as<bool>())
            split_conjunction(std::move(condition), conditions);
    fold_conditions(conditions);
}

/// Returns the equalities below IS DISTINCT FROM and NULLIF. They must not be folded, because the parent node reads
/// their two arguments directly.
std::vector<const Expr*> fixed_nodes(const Expr& expr) {
    std::vector<const Expr*> fixed;
    walk(expr, [&](const Expr& node) {
        if (node.kind == ExprKind::kDistinct || node.kind == ExprKind::kNullIf)
            fixed.push_back(node.children.front().get());
    });
    return fixed;
}

/// Conditions are matched structurally against index expressions, so both must be folded alike.
void fold_indexes(LogicalScan& scan, EvalContext& eval) {
    for (IndexExpressions& index : scan.index_expressions)
        for (std::vector<ExprPtr>* exprs : {&index.columns, &index.predicate})
            for (ExprPtr& expr : *exprs)
                if (expr) fold_expression(expr, eval);
}

void fold_tree(LogicalOp& op, EvalContext& eval) {
    for_each_expr(op, [&](ExprPtr& expr) { fold_expression(expr, eval); });
    if (op.kind == LogicalKind::kScan) fold_indexes(op.as<LogicalScan>(), eval);
    if (op.kind == LogicalKind::kFilter) flatten_conditions(op.as<LogicalFilter>().conditions);
    if (op.kind == LogicalKind::kJoin) flatten_conditions(op.as<LogicalJoin>().conditions);
    for (LogicalPtr& child : op.children) fold_tree(*child, eval);
}

}  // namespace

void fold_expression(ExprPtr& expr, EvalContext& eval) {
    const std::vector<const Expr*> fixed = fixed_nodes(*expr);
    rewrite(expr, [&](ExprPtr& node) {
        if (std::ranges::find(fixed, node.get()) == fixed.end()) fold(node, eval);
    });
}

void fold_constants(LogicalPtr& root, RuleContext& context) {
    fold_tree(*root, context.eval);
}

}  // namespace aerolith
