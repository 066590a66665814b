#include <cmath>

#include "common/scoped_value.h"
#include "functions/eval_context.h"
#include "functions/json/pipelines/operators.h"

namespace aerolith::pipelines {

void Evaluator::start(JsonbView document, DocumentField variables) {
    own_values_.clear();
    slots_.resize(Expression::kOuterVariablesSlot + 1);
    slots_[Expression::kDocumentSlot] = document;
    slots_[Expression::kOuterVariablesSlot] = variables;
}

FieldResult Evaluator::evaluate(const Expression& expression) {
    constexpr std::size_t kStepsPerNode = 16;
    DocumentField value = expression.constant;
    switch (expression.kind) {
        case Expression::Kind::kOmitted:
        case Expression::Kind::kConstant:
            break;
        case Expression::Kind::kPath:
            value = TRY(follow(slots_[expression.slot], expression.path));
            break;
        case Expression::Kind::kArray:
            value = TRY(build_array(expression));
            break;
        case Expression::Kind::kObject:
            value = TRY(build_object(expression));
            break;
        case Expression::Kind::kCall:
            OperatorCall call(*this, expression);
            value = TRY(expression.definition->evaluate(call));
    }
    // This accounts for every operator whose time is linear in the size of its operands.
    work_.add(kStepsPerNode + (value ? value->bytes().size() : 0));
    return value;
}

/// Unlike in a filter, a step is never an array index. It applies to each object in an array.
FieldResult Evaluator::follow(DocumentField value, FieldSteps path) {
    for (; value && !path.empty() && !value->is_array(); path = path.subspan(1))
        value = value->find(path[0].name);
    if (!value || path.empty()) return value;
    work_.add(value->size());
    Items found;
    for (std::size_t at = 0; at < value->size(); ++at) {
        const JsonbView item = value->item(at);
        if (!item.is_object()) continue;
        if (const DocumentField member = TRY(follow(item, path))) found.push_back(*member);
    }
    return values_->array(found);
}

FieldResult Evaluator::build_array(const Expression& expression) {
    Items items;
    for (const Expression& operand : expression.operands)
        items.push_back(TRY(evaluate(operand)).value_or(null_value()));
    return values_->array(items);
}

FieldResult Evaluator::build_object(const Expression& expression) {
    Members members;
    for (std::size_t at = 0; at < expression.operands.size(); ++at)
        if (const DocumentField value = TRY(evaluate(expression.operands[at])))
            members.emplace_back(expression.path[at].name, *value);
    return values_->object(members);
}

FieldResult OperatorCall::value_with(std::size_t at, std::span<const DocumentField> variables,
                                     ValueArena& arena) {
    // Nested loops can run for hours without allocating, and must let the timers of this thread run.
    TRY(context().check_interrupts());
    const ScopedValue target(evaluator_.values_, &arena);
    std::vector<DocumentField>& slots = evaluator_.slots_;
    slots.insert(slots.end(), variables.begin(), variables.end());
    FieldResult result = value(at);
    slots.resize(slots.size() - variables.size());
    return result;
}

FieldResult OperatorCall::nullable(std::size_t at, JsonKind kind) {
    const DocumentField operand = TRY(value(at));
    if (is_nullish(operand)) return std::nullopt;
    return TRY(expect(operand, kind));
}

Result<Items> OperatorCall::spread_operands() {
    Items operands;
    for (std::size_t at = 0; at < size(); ++at) {
        const DocumentField operand = TRY(value(at));
        if (size() == 1 && has_kind(operand, JsonKind::kArray)) return items_of(*operand);
        if (operand) operands.push_back(*operand);
    }
    return operands;
}

Result<JsonbView> OperatorCall::expect(DocumentField value, JsonKind kind) const {
    if (has_kind(value, kind)) return *value;
    return needs(
        fmt::format("an operand of type {}, not {}", json_kind_name(kind), bson_type_name(value)));
}

Result<std::int64_t> OperatorCall::integer(DocumentField value, std::int64_t minimum) const {
    const double number = Number::of(TRY(expect(value, JsonKind::kNumber))).real;
    if (number != std::trunc(number) || number < static_cast<double>(minimum) || number > INT32_MAX)
        return needs(fmt::format("an integer from {} to {}", minimum, INT32_MAX));
    return static_cast<std::int64_t>(number);
}

Error OperatorCall::needs(std::string_view expected) const {
    return error(SqlState::kInvalidParameterValue, "{} needs {}", call_.definition->name, expected);
}

int OperatorCall::compare(DocumentField left, DocumentField right) {
    if (!left || !right) return int{left.has_value()} - int{right.has_value()};
    evaluator_.work_.add(left->bytes().size() + right->bytes().size());
    const int order = compare_document_values(left, right);
    return (order > 0) - (order < 0);
}

}  // namespace aerolith::pipelines
