// Chooses the evaluator of each kind of expression, and implements those that only pass on values.
#include "executor/expression/nodes.h"

#include "planner/physical/plan.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

class ConstantNode final : public Evaluator {
  public:
    explicit ConstantNode(const Value& value) : vector_(Vector::constant(value)) {}
    Result<Vector> evaluate(const Chunk&) override { return vector_; }

  private:
    Vector vector_;
};

class SlotNode final : public Evaluator {
  public:
    explicit SlotNode(std::uint32_t slot) : slot_(slot) {}
    Result<Vector> evaluate(const Chunk& chunk) override { return chunk.columns[slot_]; }

  private:
    std::uint32_t slot_;
};

class ParameterNode final : public Evaluator {
  public:
    ParameterNode(std::uint32_t index, Type type, ExecContext& context, bool may_borrow = false)
        : index_(index), type_(type), may_borrow_(may_borrow), context_(context) {}
    Result<Vector> evaluate(const Chunk& chunk) override {
        constexpr std::size_t kMinBorrowedBytes = 256;
        const Value& value = context_.parameter(index_);
        if (value.is_null()) return Vector::constant(Value::null(type_));
        if (may_borrow_ && chunk.size == 1 &&
            value.as<std::string_view>().size() >= kMinBorrowedBytes) {
            Vector borrowed(value.type(), Physical::kBytes, 1);
            borrowed.data<std::string_view>()[0] = value.as<std::string_view>();
            return borrowed;
        }
        return Vector::constant(value);
    }

  private:
    std::uint32_t index_;
    Type type_;
    bool may_borrow_;
    ExecContext& context_;
};

class RelabelNode final : public Evaluator {
  public:
    RelabelNode(Type type, EvaluatorPtr child) : type_(type), child_(std::move(child)) {}
    Result<Vector> evaluate(const Chunk& chunk) override {
        Vector vector = TRY(child_->evaluate(chunk));
        vector.set_type(type_);
        return vector;
    }

  private:
    Type type_;
    EvaluatorPtr child_;
};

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

/// Computes an expression that is the same for all rows once for each chunk.
class PerChunkNode final : public Evaluator {
  public:
    explicit PerChunkNode(EvaluatorPtr node) : node_(std::move(node)) {}
    Result<Vector> evaluate(const Chunk& chunk) override {
        if (chunk.size <= 1) return node_->evaluate(chunk);
        const Vector one = TRY(node_->evaluate(single_row()));
        return one.is_constant() ? one : Vector::constant(one.value(0));
    }

  private:
    EvaluatorPtr node_;
};

EvaluatorPtr make_node(const Expr& expr, ExecContext& context) {
    switch (expr.kind) {
        case ExprKind::kConstant:
            return std::make_unique<ConstantNode>(expr.value());
        case ExprKind::kSlot:
            return std::make_unique<SlotNode>(expr.column());
        case ExprKind::kParameter:
            return std::make_unique<ParameterNode>(expr.get<ParameterRef>().index, expr.type,
                                                   context);
        case ExprKind::kFunction:
            return make_function_node(expr, context);
        case ExprKind::kAnd:
        case ExprKind::kOr:
            return make_logic_node(expr, context);
        case ExprKind::kNot:
        case ExprKind::kIsNull:
        case ExprKind::kIsNotNull:
        case ExprKind::kBooleanTest:
            return make_boolean_node(expr, context);
        case ExprKind::kDistinct:
            return make_distinct_node(expr, context);
        case ExprKind::kCase:
            if (EvaluatorPtr hashed = make_hashed_case_node(expr, context)) return hashed;
            return make_case_node(expr, context);
        case ExprKind::kCoalesce:
            return make_coalesce_node(expr, context);
        case ExprKind::kMinMax:
            return make_min_max_node(expr, context);
        case ExprKind::kNullIf:
            return make_null_if_node(expr, context);
        case ExprKind::kAnyAll:
            return make_any_all_node(expr, context);
        case ExprKind::kInOut:
            return make_in_out_node(expr, context);
        case ExprKind::kRelabel:
            return std::make_unique<RelabelNode>(expr.type,
                                                 make_evaluator(*expr.children.front(), context));
        case ExprKind::kTypmod:
            return make_typmod_node(expr, context);
        case ExprKind::kArrayCast:
            return make_array_cast_node(expr, context);
        case ExprKind::kElement:
            return std::make_unique<SlotNode>(0);  // the only column of the batch of an array cast
        case ExprKind::kLet:
            return std::make_unique<LetNode>(expr, context);
        case ExprKind::kLetValue:
            return std::make_unique<LetValueNode>(expr.get<FieldRef>().position);
        case ExprKind::kRow:
            return make_row_node(expr, context);
        case ExprKind::kField:
            return make_field_node(expr, context);
        case ExprKind::kArray:
            return make_array_node(expr, context);
        case ExprKind::kSubscript:
            return make_subscript_node(expr, context);
        case ExprKind::kSubquery:
            return make_subquery_node(expr, context);
        default:
            break;
    }
    UNREACHABLE();  // columns, aggregates, windows and sets are taken out by the planner
}

}  // namespace

EvaluatorPtr make_evaluator(const Expr& expr, ExecContext& context) {
    using enum ExprKind;
    if (const ParallelScope* scope = context.worker.scope;
        scope && scope->constants.contains(&expr))
        return std::make_unique<ConstantNode>(scope->constants.at(&expr));
    // The other expensive nodes detect constant arguments themselves.
    constexpr ExprKind kRowByRow[] = {kInOut,  kTypmod, kCase,  kCoalesce, kMinMax,
                                      kNullIf, kRow,    kField, kSubscript};
    EvaluatorPtr node = make_node(expr, context);
    if (std::ranges::count(kRowByRow, expr.kind) > 0 && is_same_for_all_rows(expr) &&
        volatility_of(expr) != Volatility::kVolatile)
        return std::make_unique<PerChunkNode>(std::move(node));
    return node;
}

std::vector<EvaluatorPtr> make_argument_nodes(const std::vector<ExprPtr>& exprs,
                                              ExecContext& context) {
    std::vector<EvaluatorPtr> nodes;
    nodes.reserve(exprs.size());
    for (const ExprPtr& expr : exprs) {
        const auto* parameter = std::get_if<ParameterRef>(&expr->payload);
        // A subquery among the other arguments can assign a correlation parameter.
        if (parameter && parameter->index < kFirstCorrelation &&
            physical_of_type(expr->type.oid) == Physical::kBytes)
            nodes.push_back(
                std::make_unique<ParameterNode>(parameter->index, expr->type, context, true));
        else
            nodes.push_back(make_evaluator(*expr, context));
    }
    return nodes;
}

}  // namespace aerolith
