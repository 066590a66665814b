// To add an operator, write a function of an OperatorCall, and list it in one of the *_operators.cpp files.
#pragma once

#include <limits>

#include "functions/json/pipelines/expression.h"

namespace aerolith::pipelines {

/// One evaluation of an operator. The operator decides which operands are evaluated, and in which order.
class OperatorCall {
  public:
    OperatorCall(Evaluator& evaluator, const Expression& call)
        : evaluator_(evaluator), call_(call) {}

    std::size_t size() const { return call_.operands.size(); }
    /// Returns whether an optional operand was given.
    bool has(std::size_t at) const {
        return at < size() && call_.operands[at].kind != Expression::Kind::kOmitted;
    }
    /// Evaluates an operand. An omitted one is missing.
    FieldResult value(std::size_t at) { return evaluator_.evaluate(call_.operands[at]); }
    /// Evaluates an operand with the variables that the operator defines. Its new values are stored in `arena`.
    FieldResult value_with(std::size_t at, std::span<const DocumentField> variables,
                           ValueArena& arena);
    /// Evaluates an operand that must have the type `kind`.
    Result<JsonbView> required(std::size_t at, JsonKind kind) {
        return expect(TRY(value(at)), kind);
    }
    /// Like required(), but returns nullopt for a missing or null operand.
    FieldResult nullable(std::size_t at, JsonKind kind);
    /// Returns the elements of a sole operand that is an array, and otherwise the operands that are not missing.
    Result<Items> spread_operands();

    /// Returns `value` if it has the type `kind`, and otherwise fails with 22023.
    Result<JsonbView> expect(DocumentField value, JsonKind kind) const;
    /// Returns the value of a number without a fraction, which must fit in 32 bits and be at least `minimum`.
    Result<std::int64_t> integer(DocumentField value, std::int64_t minimum = INT32_MIN) const;
    /// Returns the milliseconds since 1970 of a date, which is an ISO 8601 string.
    Result<std::int64_t> date(JsonbView value) const;
    /// Returns the inverse of date(). Drops fractions of a millisecond.
    FieldResult date_value(double milliseconds);
    /// Returns the error 22023 for an operand that is not `expected`, such as "a positive number".
    Error needs(std::string_view expected) const;
    /// Like compare_document_values(), but a missing field sorts before null. Can be cancelled.
    int compare(DocumentField left, DocumentField right);

    ValueArena& values() { return evaluator_.values(); }
    EvalContext& context() { return evaluator_.context_; }

  private:
    Evaluator& evaluator_;
    const Expression& call_;
};

/// The syntax and the implementation of an expression operator.
struct OperatorDefinition {
    static constexpr std::size_t kMany = std::numeric_limits<std::size_t>::max();

    std::string_view name;
    FieldResult (*evaluate)(OperatorCall&);
    std::size_t min_operands = 1;
    /// The maximum length of an array of operands. 0 means that the operands must be named.
    std::size_t max_operands = 1;
    /// The names of the operands in an object, in their order. The first `min_operands` are required.
    std::array<std::string_view, 4> members = {};
    /// The number of variables that the operand "in" or "cond" gets: $$this, or the name in "as", and then $$value.
    std::size_t variables = 0;
};

std::span<const OperatorDefinition> logic_operators();
std::span<const OperatorDefinition> number_operators();
std::span<const OperatorDefinition> string_operators();
std::span<const OperatorDefinition> array_operators();
std::span<const OperatorDefinition> date_operators();

}  // namespace aerolith::pipelines
