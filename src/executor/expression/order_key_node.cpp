#include "executor/expression/nodes.h"
#include "planner/logical/operator_order.h"
#include "types/user_defined/order_dictionary.h"

namespace aerolith {
namespace {

class OrderKeyNode final : public Evaluator {
  public:
    OrderKeyNode(const Expr& call, ExecContext& context)
        : value_(make_evaluator(*call.children[0], context)),
          precedes_(make_evaluator(*call.children[1], context)),
          context_(context) {}

    Result<Vector> evaluate(const Chunk& chunk) override {
        const Vector values = TRY(value_->evaluate(chunk));
        Vector keys({type_oid::kBytea}, std::max<std::size_t>(chunk.size, 1));
        for (std::size_t row = 0; row < chunk.size; ++row) {
            TRY(context_.eval.check_interrupts());
            if (values.is_null(row)) {
                keys.set_null(row);
                continue;
            }
            const std::string key = TRY(dictionary_.key_of(
                values.value(row), std::bind_front(&OrderKeyNode::precedes, this)));
            keys.set(row, Datum::of<std::string_view>(key));
        }
        return keys;
    }

  private:
    Result<bool> precedes(const Value& left, const Value& right) {
        Chunk pair;
        pair.size = 1;
        for (const Value* value : {&left, &right}) pair.columns.push_back(Vector::constant(*value));
        const Vector truth = TRY(precedes_->evaluate(pair));
        if (truth.is_null(0))
            return Error(SqlState::kNullValueNotAllowed, "ordering operator returned NULL");
        return truth.at(0).as<bool>();
    }

    EvaluatorPtr value_, precedes_;
    ExecContext& context_;
    OrderDictionary dictionary_;
};

class OrderOperandNode final : public Evaluator {
  public:
    explicit OrderOperandNode(std::size_t side) : side_(side) {}
    Result<Vector> evaluate(const Chunk& pair) override { return pair.columns[side_]; }

  private:
    std::size_t side_;
};

}  // namespace

EvaluatorPtr make_order_key_node(const Expr& call, ExecContext& context) {
    if (is_operator_order(call)) return std::make_unique<OrderKeyNode>(call, context);
    if (!is_generated_call(call, kOrderOperandFunction)) return nullptr;
    return std::make_unique<OrderOperandNode>(call.children[1]->value().as<std::int32_t>());
}

}  // namespace aerolith
