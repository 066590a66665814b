#include "functions/json/path/evaluator.h"

#include "functions/json/path/language.h"
#include "types/numeric/numeric_math.h"

namespace aerolith {

namespace {

Result<Numeric> calculate(JsonPathKind kind, const Numeric& left, const Numeric& right) {
    switch (kind) {
        case JsonPathKind::kAdd:
            return add_numerics(left, right);
        case JsonPathKind::kSubtract:
            return subtract_numerics(left, right);
        case JsonPathKind::kMultiply:
            return multiply_numerics(left, right);
        case JsonPathKind::kDivide:
            return divide_numerics(left, right);
        default:
            return modulo_numerics(left, right);
    }
}

bool is_one_number(const PathSequence& items) {
    return items.size() == 1 && items[0].is(JsonKind::kNumber);
}

}  // namespace

PathOutcome PathEvaluator::binary(const PathStep& step, const PathItem& item, PathSequence* found) {
    PathSequence left, right;
    if (PathOutcome outcome = operand(step.left, item, true, left); is_bad(outcome)) return outcome;
    if (PathOutcome outcome = operand(step.right, item, true, right); is_bad(outcome))
        return outcome;
    for (auto [items, side] : {std::pair(&left, "left"), std::pair(&right, "right")}) {
        if (is_one_number(*items)) continue;
        return report_error(
            error(SqlState::kSingletonSqlJsonItemRequired,
                  "{} operand of jsonpath operator {} is not a single numeric value", side,
                  path_operator_text(step.kind)));
    }
    Result<Numeric> result =
        calculate(step.kind, jsonb_number(left[0].json()), jsonb_number(right[0].json()));
    if (!result.ok()) return report_error(result.take_error());
    return continue_with_scalar(step, JsonKind::kNumber, numeric_text(*result), found);
}

PathOutcome PathEvaluator::unary(const PathStep& step, const PathItem& item, PathSequence* found) {
    PathSequence items;
    if (PathOutcome outcome = operand(step.left, item, true, items); is_bad(outcome))
        return outcome;
    PathOutcome result = kNothing;
    for (const PathItem& value : items) {
        if (!value.is(JsonKind::kNumber)) {
            if (!step.next && !found) continue;
            return report_error(
                error(SqlState::kSqlJsonNumberNotFound,
                      "operand of unary jsonpath operator {} is not a numeric value",
                      path_operator_text(step.kind)));
        }
        PathOutcome outcome =
            step.kind == Kind::kPlus
                ? continue_after(step, value, found)
                : continue_with_scalar(step, JsonKind::kNumber,
                                       numeric_text(negate_numeric(jsonb_number(value.json()))),
                                       found);
        if (is_bad(outcome)) return outcome;
        if (outcome == kFound) result = kFound;
        if (result == kFound && !found) return kFound;
    }
    return result;
}

}  // namespace aerolith
