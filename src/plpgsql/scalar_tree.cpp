#include "plpgsql/scalar_tree.h"

#include "functions/eval_context.h"
#include "planner/logical/operator_order.h"
#include "types/array/array_in_place.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// User-defined types are left out, because the check of a domain can run any code.
bool is_scalar_node(const Expr& expr) {
    const TypeInfo& type = type_info(expr.type.oid);
    if (type.kind == 'p' || type.kind == 'c' || type.oid >= kFirstCatalogType) return false;
    switch (expr.kind) {
        case ExprKind::kConstant:
        case ExprKind::kParameter:
        case ExprKind::kRelabel:
        case ExprKind::kTypmod:
        case ExprKind::kAnd:
        case ExprKind::kOr:
        case ExprKind::kNot:
        case ExprKind::kIsNull:
        case ExprKind::kIsNotNull:
        case ExprKind::kCase:
        case ExprKind::kCoalesce:
            return true;
        case ExprKind::kInOut:
            return type.oid == type_oid::kText || type.oid == type_oid::kVarchar;
        case ExprKind::kSubscript:
            return !expr.get<bool>() && expr.children.size() == 2;
        case ExprKind::kFunction: {
            const FunctionSpec& spec = *expr.call().function->spec;
            return !expr.call().function->routine && !expr.call().variadic_array &&
                   !may_compare_user_bounds(expr) &&
                   (spec.volatility == Volatility::kImmutable || spec.format_dependent);
        }
        default:
            return false;
    }
}

bool is_scalar_tree(const Expr& expr, std::size_t depth) {
    constexpr std::size_t kMaxDepth = 32;
    return depth < kMaxDepth && is_scalar_node(expr) &&
           std::ranges::all_of(expr.children, [&](const ExprPtr& child) {
               return child && is_scalar_tree(*child, depth + 1);
           });
}

}  // namespace

std::unique_ptr<ScalarTree> ScalarTree::compile(const Expr& expr) {
    return is_scalar_tree(expr, 0) ? std::unique_ptr<ScalarTree>(new ScalarTree(expr)) : nullptr;
}

ScalarTree::Node ScalarTree::node_of(const Expr& expr) {
    Node node{&expr, physical_of_type(expr.type.oid)};
    for (const ExprPtr& child : expr.children) {
        node.children.push_back(node_of(*child));
        if (expr.kind == ExprKind::kFunction)
            node.arguments.push_back(child->is_constant() ? Vector::constant(child->value())
                                                          : Vector(child->type, 1));
    }
    if (expr.kind == ExprKind::kFunction) node.result = Vector(expr.type);
    return node;
}

Status ScalarTree::evaluate(const std::vector<Value>& variables, EvalContext& eval, Value& into) {
    variables_ = &variables;
    eval_ = &eval;
    Cell cell;
    TRY(compute(root_, cell));
    const Type type = root_.expr->type;
    if (cell.is_null) {
        into = Value::null(type);
        return {};
    }
    dispatch_physical(root_.physical, [&]<class T>() {
        if constexpr (std::is_same_v<T, std::string_view>)
            into = Value::of(type, cell.datum.as<T>());
        else
            into.set(type, cell.datum.as<T>());
    });
    return {};
}

inline Status ScalarTree::compute(Node& node, Cell& out) {
    const Expr& expr = *node.expr;
    switch (expr.kind) {
        case ExprKind::kConstant:
        case ExprKind::kParameter: {
            const Value& value =
                expr.is_constant() ? expr.value() : (*variables_)[expr.get<ParameterRef>().index];
            out = {value.datum(), value.is_null()};
            return {};
        }
        case ExprKind::kFunction:
            return compute_call(node, out);
        case ExprKind::kAnd:
        case ExprKind::kOr:
            return compute_logic(node, out);
        case ExprKind::kCase:
        case ExprKind::kCoalesce:
            return compute_case(node, out);
        case ExprKind::kSubscript:
            return compute_element(node, out);
        default:
            return compute_unary(node, out);
    }
}

Status ScalarTree::compute_call(Node& node, Cell& out) {
    node.result.reset();
    for (std::size_t i = 0; i < node.children.size(); ++i) {
        Node& child = node.children[i];
        if (child.expr->is_constant()) continue;
        TRY(compute(child, out));
        Vector& argument = node.arguments[i];
        if (out.is_null) {
            argument.set_null(0);
            continue;
        }
        if (argument.has_nulls()) argument = Vector(child.expr->type, 1);
        dispatch_physical(child.physical,
                          [&]<class T>() { *argument.data<T>() = out.datum.as<T>(); });
    }
    TRY(node.expr->call().function->spec->kernel(*eval_, node.arguments, 1, node.result));
    const VectorView result = node.result.view();
    out.is_null = result.is_null(0);
    if (!out.is_null)
        dispatch_physical(node.physical,
                          [&]<class T>() { out.datum = Datum::of(result.get<T>(0)); });
    return {};
}

Status ScalarTree::compute_logic(Node& node, Cell& out) {
    const bool deciding = node.expr->kind == ExprKind::kOr;
    bool has_null = false;
    for (Node& child : node.children) {
        TRY(compute(child, out));
        if (!out.is_null && out.datum.as<bool>() == deciding) return {};
        has_null |= out.is_null;
    }
    out = {Datum::of(!deciding), has_null};
    return {};
}

Status ScalarTree::compute_case(Node& node, Cell& out) {
    const bool is_case = node.expr->kind == ExprKind::kCase;
    for (std::size_t i = 0; i + 1 < node.children.size(); i += is_case ? 2 : 1) {
        TRY(compute(node.children[i], out));
        if (out.is_null) continue;
        if (!is_case) return {};
        if (out.datum.as<bool>()) return compute(node.children[i + 1], out);
    }
    return compute(node.children.back(), out);
}

Status ScalarTree::compute_element(Node& node, Cell& out) {
    Cell array, subscript;
    TRY(compute(node.children[0], array));
    TRY(compute(node.children[1], subscript));
    out = {};
    if (array.is_null || subscript.is_null) return {};
    node.element =
        array_element_1d(array.datum.as<std::string_view>(), subscript.datum.as<std::int32_t>());
    out = {node.element.datum(), node.element.is_null()};
    return {};
}

Status ScalarTree::compute_unary(Node& node, Cell& out) {
    const Expr& expr = *node.expr;
    TRY(compute(node.children[0], out));
    if (expr.kind == ExprKind::kIsNull || expr.kind == ExprKind::kIsNotNull) {
        out = {Datum::of(out.is_null == (expr.kind == ExprKind::kIsNull)), false};
        return {};
    }
    if (out.is_null || expr.kind == ExprKind::kRelabel) return {};
    node.bytes.clear();
    if (expr.kind == ExprKind::kNot)
        out.datum = Datum::of(!out.datum.as<bool>());
    else if (expr.kind == ExprKind::kInOut)
        type_info(expr.children[0]->type.oid).print(out.datum, eval_->format(), node.bytes);
    else
        out.datum =
            TRY(type_info(expr.type.oid)
                    .apply_typmod(out.datum, expr.type.typmod, expr.get<bool>(), node.bytes));
    if (node.physical == Physical::kBytes) out.datum = Datum::of<std::string_view>(node.bytes);
    return {};
}

}  // namespace aerolith
