#include "executor/expression/nodes.h"

namespace aerolith {
namespace {

/// Evaluates the body over a chunk that ends with the values, in reverse order.
class LetNode final : public Evaluator {
  public:
    LetNode(const Expr& expr, ExecContext& context)
        : children_(make_evaluators(expr.children, context)) {}

    Result<Vector> evaluate(const Chunk& chunk) override {
        Chunk extended = chunk;
        const auto first_value = std::ssize(chunk.columns);
        for (std::size_t i = 0; i + 1 < children_.size(); ++i)
            extended.columns.push_back(TRY(children_[i]->evaluate(chunk)));
        std::reverse(extended.columns.begin() + first_value, extended.columns.end());
        return children_.back()->evaluate(extended);
    }

  private:
    std::vector<EvaluatorPtr> children_;
};

class LetValueNode final : public Evaluator {
  public:
    explicit LetValueNode(std::size_t position) : position_(position) {}
    Result<Vector> evaluate(const Chunk& chunk) override {
        return chunk.columns[chunk.columns.size() - 1 - position_];
    }

  private:
    std::size_t position_;
};

}  // namespace

EvaluatorPtr make_let_node(const Expr& expr, ExecContext& context) {
    return std::make_unique<LetNode>(expr, context);
}

EvaluatorPtr make_let_value_node(const Expr& expr) {
    return std::make_unique<LetValueNode>(expr.get<FieldRef>().position);
}

}  // namespace aerolith
