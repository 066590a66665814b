#include "planner/cost/estimated_value.h"

#include <cmath>

#include "catalog/routine.h"
#include "planner/cost/value_shares.h"
#include "planner/logical/cast_value.h"
#include "planner/logical/comparisons.h"
#include "planner/logical/operator_order.h"
#include "planner/physical/parallel_safety.h"
#include "types/array/array.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

constexpr double kUnknownFunctionRows = 1000;

double series_rows(const SetFunctionItem& item, EvalContext& eval) {
    std::vector<double> numbers;
    for (const ExprPtr& argument : item.arguments) {
        const std::optional<Value> value = estimated_value(*argument, eval);
        const std::optional<double> number = value ? position_of(*value) : std::nullopt;
        if (!number) return kUnknownFunctionRows;
        numbers.push_back(*number);
    }
    const double steps = (numbers[1] - numbers[0]) / (numbers.size() > 2 ? numbers[2] : 1);
    return std::isfinite(steps) ? std::floor(steps) + 1 : kUnknownFunctionRows;
}

double item_rows(const SetFunctionItem& item, EvalContext& eval) {
    constexpr Oid kUnnest = 2331;
    if (!item.function) return 1;
    if (const Routine* routine = item.function->routine) {
        const FunctionDescriptor& function = routine->descriptor;
        return !function.returns_set ? 1 : function.rows > 0 ? function.rows : kUnknownFunctionRows;
    }
    if (item.function->spec->oid == kUnnest) return estimated_length(*item.arguments[0]);
    return item.function->signature.name == "generate_series" ? series_rows(item, eval)
                                                              : kUnknownFunctionRows;
}

bool is_current_setting(const Expr& expr) {
    return expr.kind == ExprKind::kFunction && !expr.call().function->routine &&
           expr.call().function->signature.name == "current_setting";
}

std::optional<Value> estimated_cast(const Expr& cast, EvalContext& eval) {
    std::optional<Value> value = estimated_value(*cast.children[0], eval);
    if (!value || cast.kind == ExprKind::kTypmod) return value;
    if (cast.kind == ExprKind::kRelabel) {
        value->set_type(cast.type);
        return value;
    }
    if (!parses_without_session(cast.type.oid) || !prints_without_catalog(cast.children))
        return std::nullopt;
    Result<Value> result = cast_value(cast, *value, eval.format());
    return result.ok() ? std::optional(std::move(*result)) : std::nullopt;
}

std::optional<Value> estimated_array(const Expr& array, EvalContext& eval) {
    ArrayBuilder builder(type_info(array.type.oid).element);
    for (const ExprPtr& element : array.children) {
        const std::optional<Value> value = estimated_value(*element, eval);
        if (!value || element->type.oid == array.type.oid) return std::nullopt;
        builder.add_value(*value);
    }
    return builder.to_value(array.type);
}

}  // namespace

bool reads_setting(const Expr& expr) {
    return any_node(expr, is_current_setting);
}

std::optional<Value> estimated_value(const Expr& expr, EvalContext& eval) {
    if (expr.is_constant())
        return expr.is_null_constant() ? std::nullopt : std::optional(expr.value());
    if (expr.kind == ExprKind::kTypmod || expr.kind == ExprKind::kRelabel ||
        expr.kind == ExprKind::kInOut)
        return estimated_cast(expr, eval);
    if (expr.kind == ExprKind::kArray) return estimated_array(expr, eval);
    if (expr.kind != ExprKind::kFunction || expr.call().function->routine ||
        expr.call().variadic_array || may_compare_user_bounds(expr))
        return std::nullopt;
    const FunctionSpec& spec = *expr.call().function->spec;
    if (spec.volatility != Volatility::kImmutable && !spec.format_dependent &&
        !is_current_setting(expr))
        return std::nullopt;
    std::vector<Vector> arguments;
    for (const ExprPtr& child : expr.children) {
        const std::optional<Value> argument = estimated_value(*child, eval);
        if (!argument) return std::nullopt;
        arguments.push_back(Vector::constant(*argument));
    }
    Vector out(expr.type, 1);
    if (!spec.kernel(eval, arguments, 1, out).ok() || out.is_null(0)) return std::nullopt;
    return out.value(0);
}

double estimated_rows(const LogicalSetFunction& op, EvalContext& eval) {
    double rows = 1;
    for (const SetFunctionItem& item : op.items) rows = std::max(rows, item_rows(item, eval));
    return rows;
}

}  // namespace aerolith
