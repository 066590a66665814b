// Comparisons, conditions and types.
#include <functional>

#include "functions/json/pipelines/operators.h"

namespace aerolith::pipelines {
namespace {

template <class Test>
FieldResult comparison(OperatorCall& call) {
    const DocumentField left = TRY(call.value(0)), right = TRY(call.value(1));
    return boolean_value(Test()(call.compare(left, right), 0));
}

/// Implements $or if `decisive` is true, and otherwise $and.
template <bool decisive>
FieldResult connective(OperatorCall& call) {
    for (std::size_t at = 0; at < call.size(); ++at)
        if (is_truthy(TRY(call.value(at))) == decisive) return boolean_value(decisive);
    return boolean_value(!decisive);
}

FieldResult negation(OperatorCall& call) {
    return boolean_value(!is_truthy(TRY(call.value(0))));
}

FieldResult conditional(OperatorCall& call) {
    return call.value(is_truthy(TRY(call.value(0))) ? 1 : 2);
}

FieldResult first_branch(OperatorCall& call) {
    for (std::size_t at = 0; at + 1 < call.size(); at += 2)
        if (is_truthy(TRY(call.value(at)))) return call.value(at + 1);
    if (call.size() % 2 == 0) return call.needs("a default if no branch applies");
    return call.value(call.size() - 1);
}

FieldResult if_null(OperatorCall& call) {
    for (std::size_t at = 0; at + 1 < call.size(); ++at)
        if (const DocumentField value = TRY(call.value(at)); !is_nullish(value)) return value;
    return call.value(call.size() - 1);
}

/// Implements $min if `sign` is -1, and $max if it is 1.
template <int sign>
FieldResult extreme_operand(OperatorCall& call) {
    DocumentField best;
    for (const JsonbView value : TRY(call.spread_operands()))
        if (!is_nullish(value) && (!best || call.compare(value, best) == sign)) best = value;
    return best.value_or(null_value());
}

FieldResult type_of_operand(OperatorCall& call) {
    return call.values().string(bson_type_name(TRY(call.value(0))));
}

template <JsonKind kind>
FieldResult is_of_kind(OperatorCall& call) {
    return boolean_value(has_kind(TRY(call.value(0)), kind));
}

constexpr OperatorDefinition kLogicOperators[] = {
    {"$eq", comparison<std::equal_to<>>, 2, 2},
    {"$ne", comparison<std::not_equal_to<>>, 2, 2},
    {"$lt", comparison<std::less<>>, 2, 2},
    {"$lte", comparison<std::less_equal<>>, 2, 2},
    {"$gt", comparison<std::greater<>>, 2, 2},
    {"$gte", comparison<std::greater_equal<>>, 2, 2},
    {"$and", connective<false>, 0, OperatorDefinition::kMany},
    {"$or", connective<true>, 0, OperatorDefinition::kMany},
    {"$not", negation},
    {"$cond", conditional, 3, 3, {"if", "then", "else"}},
    {"$switch", first_branch, 1, 0, {"branches", "default"}},
    {"$ifNull", if_null, 2, OperatorDefinition::kMany},
    {"$min", extreme_operand<-1>, 0, OperatorDefinition::kMany},
    {"$max", extreme_operand<1>, 0, OperatorDefinition::kMany},
    {"$type", type_of_operand},
    {"$isArray", is_of_kind<JsonKind::kArray>},
    {"$isNumber", is_of_kind<JsonKind::kNumber>},
};

}  // namespace

std::span<const OperatorDefinition> logic_operators() {
    return kLogicOperators;
}

}  // namespace aerolith::pipelines
