#include "plpgsql/scalar_tree.h"

#include <boost/container/small_vector.hpp>

#include "common/fast_paths.h"
#include "functions/eval_context.h"
#include "planner/logical/operator_order.h"
#include "plpgsql/function_sql.h"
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
        case ExprKind::kMinMax:  // the order of a container can depend on user-defined code
            return type.kind == 'b' && type.element == kInvalidOid && type.compare;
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

IntegerOp integer_op_in(const Expr& expr) {
    return expr.kind != ExprKind::kFunction || expr.call().function->routine ||
                   expr.children.size() != 2
               ? IntegerOp::kNone
               : integer_op_of(expr.call().function->signature.name);
}

/// Returns whether the node's value is in its Cell, and is computed without a buffer.
bool needs_no_buffer(const Expr& expr) {
    using enum ExprKind;
    constexpr Oid kTypes[] = {type_oid::kBool, type_oid::kInt2, type_oid::kInt4, type_oid::kInt8};
    constexpr ExprKind kKinds[] = {kConstant, kParameter, kAnd,  kOr,      kNot,
                                   kIsNull,   kIsNotNull, kCase, kCoalesce};
    return std::ranges::count(kTypes, expr.type.oid) > 0 &&
           (std::ranges::count(kKinds, expr.kind) > 0 || integer_op_in(expr) != IntegerOp::kNone ||
            (expr.kind == kFunction && expr.call().function->routine));
}

bool is_scalar_tree(const Expr& expr, bool (*accepts)(const Expr&), std::size_t depth) {
    constexpr std::size_t kMaxDepth = 32;
    return depth < kMaxDepth && accepts(expr) &&
           std::ranges::all_of(expr.children, [&](const ExprPtr& child) {
               return child && is_scalar_tree(*child, accepts, depth + 1);
           });
}

}  // namespace

std::shared_ptr<ScalarTree> ScalarTree::compile(std::shared_ptr<const Expr> expr, bool may_buffer) {
    if (!is_enabled(FastPath::kScalarCode) ||
        !is_scalar_tree(*expr, may_buffer ? is_scalar_node : needs_no_buffer, 0))
        return nullptr;
    count_hit(FastPath::kScalarCode);
    return std::shared_ptr<ScalarTree>(new ScalarTree(std::move(expr)));
}

ScalarTree::Node ScalarTree::node_of(const Expr& expr) {
    Node node{&expr, physical_of_type(expr.type.oid), integer_op_in(expr)};
    if (expr.kind == ExprKind::kParameter) node.variable = expr.get<ParameterRef>().index;
    if (expr.is_constant()) node.constant = &expr.value();
    const bool is_routine = expr.kind == ExprKind::kFunction && expr.call().function->routine;
    const bool has_buffers =
        expr.kind == ExprKind::kFunction && !is_routine && node.op == IntegerOp::kNone;
    calls_routines_ |= is_routine;
    for (const ExprPtr& child : expr.children) {
        node.children.push_back(node_of(*child));
        if (has_buffers)
            node.arguments.push_back(child->is_constant() ? Vector::constant(child->value())
                                                          : Vector(child->type, 1));
    }
    if (has_buffers) node.result = Vector(expr.type);
    return node;
}

[[gnu::always_inline]] inline Status ScalarTree::compute(Node& node, const Frame& frame,
                                                         Cell& out) {
    if (node.op != IntegerOp::kNone) return compute_integer(node, frame, out);
    if (!node.constant && node.expr->kind != ExprKind::kParameter)
        return compute_inner(node, frame, out);
    const Value& value = node.constant ? *node.constant : frame.variables[node.variable];
    out = {value.datum(), value.is_null()};
    return {};
}

Status ScalarTree::evaluate(const std::vector<Value>& variables, FunctionSql& sql, Value& into) {
    Cell cell;
    TRY(compute(root_, {variables, sql}, cell));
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

Status ScalarTree::compute_inner(Node& node, const Frame& frame, Cell& out) {
    switch (node.expr->kind) {
        case ExprKind::kFunction:
            return node.expr->call().function->routine ? call_unbuffered(node, {}, frame, out)
                                                       : compute_call(node, frame, out);
        case ExprKind::kAnd:
        case ExprKind::kOr:
            return compute_logic(node, frame, out);
        case ExprKind::kCase:
        case ExprKind::kCoalesce:
            return compute_case(node, frame, out);
        case ExprKind::kSubscript:
            return compute_element(node, frame, out);
        case ExprKind::kMinMax: {
            const auto compare = type_info(node.expr->type.oid).compare;
            const int sign = node.expr->get<bool>() ? 1 : -1;
            out = {Datum(), true};
            for (Node& child : node.children) {
                Cell cell;
                TRY(compute(child, frame, cell));
                if (!cell.is_null && (out.is_null || sign * compare(cell.datum, out.datum) > 0))
                    out = cell;
            }
            return {};
        }
        default:
            return compute_unary(node, frame, out);
    }
}

Status ScalarTree::compute_integer(Node& node, const Frame& frame, Cell& out) {
    Cell cells[2];
    TRY(compute(node.children[0], frame, cells[0]));
    TRY(compute(node.children[1], frame, cells[1]));
    out.is_null = cells[0].is_null || cells[1].is_null;
    if (out.is_null) return {};
    std::int64_t result = widened_integer(cells[0].datum, node.children[0].physical);
    const bool is_done = apply_integer_op(
        node.op, result, widened_integer(cells[1].datum, node.children[1].physical));
    if (is_done && node.physical == Physical::kInt64)
        out.datum = Datum::of(result);
    else if (is_done && node.physical == Physical::kBool)
        out.datum = Datum::of(result != 0);
    else if (is_done && node.physical == Physical::kInt32 && std::in_range<std::int32_t>(result))
        out.datum = Datum::of(static_cast<std::int32_t>(result));
    else if (is_done && node.physical == Physical::kInt16 && std::in_range<std::int16_t>(result))
        out.datum = Datum::of(static_cast<std::int16_t>(result));
    else
        return call_unbuffered(node, cells, frame,
                               out);  // the function handles the rare cases, and raises the errors
    return {};
}

[[gnu::noinline]] Status ScalarTree::call_unbuffered(Node& node, std::span<const Cell> cells,
                                                     const Frame& frame, Cell& out) {
    boost::container::small_vector<Value, 4> values;
    for (Node& child : node.children) {
        if (cells.empty()) TRY(compute(child, frame, out));
        const Cell& cell = cells.empty() ? out : cells[values.size()];
        values.push_back(cell.is_null ? Value::null(child.expr->type)
                                      : Value::from(child.expr->type, child.physical, cell.datum));
    }
    const ScalarFunction& function = *node.expr->call().function;
    const Value value = TRY(
        function.routine
            ? frame.sql.call(*function.routine, {values.data(), values.size()}, node.expr->type)
            : frame.sql.eval().call_built_in(function.spec->oid, {values.begin(), values.end()}));
    out = {value.datum(), value.is_null()};
    return {};
}

Status ScalarTree::compute_call(Node& node, const Frame& frame, Cell& out) {
    node.result.reset();
    for (std::size_t i = 0; i < node.children.size(); ++i) {
        Node& child = node.children[i];
        if (child.expr->is_constant()) continue;
        TRY(compute(child, frame, out));
        Vector& argument = node.arguments[i];
        if (out.is_null) {
            argument.set_null(0);
            continue;
        }
        if (argument.has_nulls()) argument = Vector(child.expr->type, 1);
        dispatch_physical(child.physical,
                          [&]<class T>() { *argument.data<T>() = out.datum.as<T>(); });
    }
    TRY(node.expr->call().function->spec->kernel(frame.sql.eval(), node.arguments, 1, node.result));
    const VectorView result = node.result.view();
    out.is_null = result.is_null(0);
    if (!out.is_null)
        dispatch_physical(node.physical,
                          [&]<class T>() { out.datum = Datum::of(result.get<T>(0)); });
    return {};
}

Status ScalarTree::compute_logic(Node& node, const Frame& frame, Cell& out) {
    const bool deciding = node.expr->kind == ExprKind::kOr;
    bool has_null = false;
    for (Node& child : node.children) {
        TRY(compute(child, frame, out));
        if (!out.is_null && out.datum.as<bool>() == deciding) return {};
        has_null |= out.is_null;
    }
    out = {Datum::of(!deciding), has_null};
    return {};
}

Status ScalarTree::compute_case(Node& node, const Frame& frame, Cell& out) {
    const bool is_case = node.expr->kind == ExprKind::kCase;
    for (std::size_t i = 0; i + 1 < node.children.size(); i += is_case ? 2 : 1) {
        TRY(compute(node.children[i], frame, out));
        if (out.is_null) continue;
        if (!is_case) return {};
        if (out.datum.as<bool>()) return compute(node.children[i + 1], frame, out);
    }
    return compute(node.children.back(), frame, out);
}

Status ScalarTree::compute_element(Node& node, const Frame& frame, Cell& out) {
    Cell array, subscript;
    TRY(compute(node.children[0], frame, array));
    TRY(compute(node.children[1], frame, subscript));
    out = {};
    if (array.is_null || subscript.is_null) return {};
    node.element =
        array_element_1d(array.datum.as<std::string_view>(), subscript.datum.as<std::int32_t>());
    out = {node.element.datum(), node.element.is_null()};
    return {};
}

Status ScalarTree::compute_unary(Node& node, const Frame& frame, Cell& out) {
    const Expr& expr = *node.expr;
    TRY(compute(node.children[0], frame, out));
    if (expr.kind == ExprKind::kIsNull || expr.kind == ExprKind::kIsNotNull) {
        out = {Datum::of(out.is_null == (expr.kind == ExprKind::kIsNull)), false};
        return {};
    }
    if (out.is_null || expr.kind == ExprKind::kRelabel) return {};
    node.bytes.clear();
    if (expr.kind == ExprKind::kNot)
        out.datum = Datum::of(!out.datum.as<bool>());
    else if (expr.kind == ExprKind::kInOut)
        type_info(expr.children[0]->type.oid)
            .print(out.datum, frame.sql.eval().format(), node.bytes);
    else
        out.datum =
            TRY(type_info(expr.type.oid)
                    .apply_typmod(out.datum, expr.type.typmod, expr.get<bool>(), node.bytes));
    if (node.physical == Physical::kBytes) out.datum = Datum::of<std::string_view>(node.bytes);
    return {};
}

}  // namespace aerolith
