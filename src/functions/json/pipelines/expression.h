// MongoDB's aggregation expressions (MongoDB manual, "Expressions"). docs/api/pipelines.md lists the operators.
#pragma once

#include <set>

#include "functions/json/pipelines/values.h"

namespace aerolith {
class EvalContext;
}

namespace aerolith::pipelines {

struct OperatorDefinition;

/// The inputs that expressions read.
struct Dependencies {
    std::set<std::string, std::less<>> fields = {};  ///< at the top level of the document
    bool has_whole_document = false;
    std::set<std::string, std::less<>> variables = {};  ///< that the expressions do not define
};

/// A parsed expression. It points into the jsonb that it was parsed from.
struct Expression {
    enum class Kind : std::uint8_t {
        kOmitted,  ///< an optional operand that was not given
        kConstant,
        kPath,    ///< `path` below the variable at `slot`
        kArray,   ///< of `operands`
        kObject,  ///< `path` has the name of each of `operands`
        kCall
    };
    /// The first slots of an Evaluator. The variables of $map, $filter and $reduce follow.
    static constexpr std::size_t kDocumentSlot = 0, kOuterVariablesSlot = 1;

    Kind kind = Kind::kOmitted;
    DocumentField constant = {};
    std::size_t slot = 0;
    std::vector<FieldPathStep> path = {};
    std::vector<Expression> operands = {};
    const OperatorDefinition* definition = nullptr;
};

/// Parses an expression, and adds its inputs to `dependencies`. Fails with 0A000 for an unknown operator, option or
/// system variable, with 22023 for invalid operands, and with 54001 above kMaxDocumentQueryDepth.
Result<Expression> parse_expression(JsonbView source, Dependencies& dependencies);
/// Fails with 22023 unless `name` is valid for a user variable.
Status check_variable_name(std::string_view name);
/// Fails with 22023 if `name` is empty, begins with "$" or contains a dot.
Status check_field_name(std::string_view name);

/// Evaluates expressions for one document after another. Not thread-safe.
class Evaluator {
  public:
    explicit Evaluator(EvalContext& context) : context_(context) {}
    Evaluator(const Evaluator&) = delete;
    Evaluator& operator=(const Evaluator&) = delete;

    /// Sets the document, and the object whose members are the outer variables. Invalidates all earlier results.
    void start(JsonbView document, DocumentField variables);
    /// Returns the value of `expression`, which may point into the document or the expression. Fails with 22023 for an
    /// operand of the wrong type, and like ValueArena.
    FieldResult evaluate(const Expression& expression);
    ValueArena& values() { return *values_; }

  private:
    friend class OperatorCall;
    FieldResult follow(DocumentField value, FieldSteps path);
    FieldResult build_array(const Expression& expression);
    FieldResult build_object(const Expression& expression);

    EvalContext& context_;
    ValueArena own_values_;
    ValueArena* values_ = &own_values_;
    std::vector<DocumentField> slots_;
    WorkCounter work_;
};

}  // namespace aerolith::pipelines
