#include "common/scoped_value.h"
#include "executor/expression/concealed_errors.h"
#include "executor/expression/nodes.h"

namespace aerolith {
namespace {

class MaskNode final : public Evaluator {
  public:
    MaskNode(const Expr& expr, ExecContext& context)
        : value_(make_evaluator(*expr.children[0], context)),
          subject_(make_evaluator(*expr.children[1], context)),
          context_(context) {}

    Result<Vector> evaluate(const Chunk& chunk) override {
        // A parallel worker has no session, and sends no notices.
        std::optional<ScopedValue<bool>> muted;
        if (context_.session.internal)
            muted.emplace(context_.session.internal->notices_muted(), true);
        Result<Vector> value = value_->evaluate(chunk);
        if (value.ok()) return value;
        if (is_operational_failure(value.error()))
            if (std::optional<Error> plain = without_values(value.error()))
                return *std::move(plain);
        const Value subject = TRY(subject_->evaluate(chunk)).value(0);
        return error(SqlState::kDataException, "could not compute {}",
                     subject.is_null() ? std::string_view() : subject.as<std::string_view>())
            .hint("The table's owner can find the cause by selecting the expression.");
    }

  private:
    EvaluatorPtr value_, subject_;
    ExecContext& context_;
};

}  // namespace

EvaluatorPtr make_mask_node(const Expr& expr, ExecContext& context) {
    return std::make_unique<MaskNode>(expr, context);
}

}  // namespace aerolith
