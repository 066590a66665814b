#include "executor/expression/nodes.h"

namespace aerolith {
namespace {

/// Returns whether the error has a cause outside the expression, such as a cancel, a conflict or a lack of memory.
bool is_operational_failure(const Error& failure) {
    constexpr std::string_view kCodes[] = {"08", "40", "53", "55P03", "57", "58", "72"};
    return std::ranges::any_of(kCodes, [&](std::string_view prefix) {
        return code_of(failure.diagnostic()).starts_with(prefix);
    });
}

class MaskNode final : public Evaluator {
  public:
    MaskNode(const Expr& expr, ExecContext& context)
        : value_(make_evaluator(*expr.children[0], context)),
          column_(make_evaluator(*expr.children[1], context)) {}

    Result<Vector> evaluate(const Chunk& chunk) override {
        Result<Vector> value = value_->evaluate(chunk);
        if (value.ok()) return value;
        const Error failure = value.take_error();
        // Even these errors lose their context, which can quote a dynamic statement.
        if (is_operational_failure(failure))
            return Error(failure.state(), failure.message())
                .severity(failure.diagnostic().severity);
        const Value column = TRY(column_->evaluate(chunk)).value(0);
        return error(SqlState::kDataException, "could not compute the mask of column {}",
                     column.is_null() ? std::string_view() : column.as<std::string_view>())
            .hint("The table's owner can find the cause by selecting the mask's expression.");
    }

  private:
    EvaluatorPtr value_, column_;
};

}  // namespace

EvaluatorPtr make_mask_node(const Expr& expr, ExecContext& context) {
    return std::make_unique<MaskNode>(expr, context);
}

}  // namespace aerolith
