#include "planner/cost/estimated_value.h"

#include <cmath>

#include "catalog/routine.h"
#include "planner/cost/value_shares.h"
#include "planner/logical/comparisons.h"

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

}  // namespace

std::optional<Value> estimated_value(const Expr& expr, EvalContext& eval) {
    if (expr.is_constant())
        return expr.is_null_constant() ? std::nullopt : std::optional(expr.value());
    if (expr.kind == ExprKind::kTypmod) return estimated_value(*expr.children[0], eval);
    if (expr.kind != ExprKind::kFunction || expr.call().function->routine ||
        expr.call().variadic_array)
        return std::nullopt;
    const FunctionSpec& spec = *expr.call().function->spec;
    if (spec.volatility != Volatility::kImmutable && !spec.by_format) return std::nullopt;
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
