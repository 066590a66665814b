#include "executor/expression/nodes.h"
#include "executor/expression/slices.h"
#include "functions/json/query_call.h"
#include "functions/json/query_options.h"

namespace aerolith {
namespace {

class JsonDefaultNode final : public Evaluator {
  public:
    JsonDefaultNode(const Expr& expr, std::size_t first_default, ExecContext& context)
        : function_(expr.call().function->spec->oid),
          type_(expr.type),
          first_default_(first_default),
          children_(make_evaluators(expr.children, context)),
          context_(context) {}

    Result<Vector> evaluate(const Chunk& chunk) override {
        std::vector<Vector> arguments =
            TRY(evaluate_all(std::span(children_).first(first_default_), chunk));
        const auto compute_default = [&](std::size_t argument, std::size_t row) -> Result<Value> {
            return TRY(children_[argument]->evaluate(rows_between(chunk, row, row + 1))).value(0);
        };
        Vector out(type_, std::max<std::size_t>(1, chunk.size));
        TRY(call_json_query(function_, context_.eval, arguments, compute_default, chunk.size, out));
        return out;
    }

  private:
    Oid function_;
    Type type_;
    std::size_t first_default_;
    std::vector<EvaluatorPtr> children_;
    ExecContext& context_;
};

}  // namespace

EvaluatorPtr make_json_default_node(const Expr& expr, ExecContext& context) {
    using json_function::kQuery, json_function::kStable, json_function::kValue;
    const Oid function = expr.call().function->spec->oid;
    if (function != kValue && function != kValue + kStable && function != kQuery &&
        function != kQuery + kStable)
        return nullptr;
    if (!expr.children[2]->is_constant()) return nullptr;
    const auto options = JsonQueryOptions::parse(expr.children[2]->value().as<std::string_view>());
    const std::size_t first_default = 3 + options.names.size();
    if (std::ranges::all_of(std::span(expr.children).subspan(first_default), &Expr::is_constant))
        return nullptr;
    return std::make_unique<JsonDefaultNode>(expr, first_default, context);
}

}  // namespace aerolith
