#include "executor/expression/evaluator.h"

#include "executor/expression/nodes.h"
#include "executor/expression/one_time.h"
#include "planner/physical/plan.h"
#include "types/number_loops.h"

namespace aerolith {

std::vector<EvaluatorPtr> make_evaluators(const std::vector<ExprPtr>& exprs, ExecContext& context) {
    std::vector<EvaluatorPtr> evaluators;
    evaluators.reserve(exprs.size());
    for (const ExprPtr& expr : exprs) evaluators.push_back(make_evaluator(*expr, context));
    return evaluators;
}

bool is_same_for_all_rows(const Expr& expr) {
    using enum ExprKind;
    if (expr.kind == kSlot || expr.kind == kElement || expr.kind == kLetValue) return false;
    if (expr.kind == kSubquery) {
        const PhysicalSubquery& subquery = *expr.get<std::shared_ptr<const PhysicalSubquery>>();
        return subquery.result_parameter != 0;  // an init plan
    }
    return std::ranges::all_of(
        expr.children, [](const ExprPtr& child) { return !child || is_same_for_all_rows(*child); });
}

bool is_known_false(const Expr& condition, ExecContext& context) {
    const Result<Value> truth = evaluate_scalar(condition, context);
    return truth.ok() && (truth->is_null() || !truth->as<bool>());
}

bool can_reevaluate(const std::vector<ExprPtr>& exprs) {
    return std::ranges::all_of(exprs, [](const ExprPtr& expr) {
        if (!expr) return true;
        if (expr->kind == ExprKind::kSubquery) return false;
        if (expr->kind == ExprKind::kFunction && expr->call().function->routine) return false;
        if (expr->kind == ExprKind::kAnyAll && expr->get<AnyAllCall>().comparison->routine)
            return false;
        return can_reevaluate(expr->children);
    });
}

const Chunk& single_row() {
    static const Chunk chunk{{}, 1};
    return chunk;
}

Result<Value> evaluate_scalar(const Expr& expr, ExecContext& context) {
    if (expr.is_constant()) return expr.value();
    if (expr.kind == ExprKind::kParameter) return context.parameter(expr.get<ParameterRef>().index);
    EvaluatorPtr evaluator = make_evaluator(expr, context);
    Vector result = TRY(evaluator->evaluate(single_row()));
    return result.value(0);
}

namespace {

/// Rows where the boolean vector is true.
SelectionPtr true_rows(const Vector& truth, std::size_t count) {
    auto selection = std::make_shared<Selection>(count);
    const VectorView view = truth.view();
    std::uint32_t* next = selection->data();
    // Branch-free, because the values are unpredictable.
    auto gather = [&](auto is_true) {
        for (std::uint32_t row = 0; row < count; ++row) {
            *next = row;
            next += is_true(row);
        }
    };
    if (truth.is_flat() && !view.nulls)
        next += find_true({&view.get_at<bool>(0), count}, next);
    else if (!view.nulls)
        gather([&](std::size_t row) { return view.get_at<bool>(view.selection[row]); });
    else
        gather(
            [&](std::size_t row) { return view.is_null(row) ? 0 : view.get<std::uint8_t>(row); });
    selection->resize(static_cast<std::size_t>(next - selection->data()));
    return selection;
}

}  // namespace

Result<SelectionPtr> Predicate::matching(const Chunk& chunk) const {
    Chunk left = chunk;
    SelectionPtr all;
    for (const EvaluatorPtr& condition : conditions_) {
        if (left.size == 0) break;
        Vector truth = TRY(condition->evaluate(left));
        SelectionPtr passed = true_rows(truth, left.size);
        if (passed->size() == left.size) continue;
        if (all) {
            auto composed = std::make_shared<Selection>();
            for (std::uint32_t row : *passed) composed->push_back((*all)[row]);
            all = std::move(composed);
        } else {
            all = passed;
        }
        left.select(passed);
    }
    if (!all) {
        auto everything = std::make_shared<Selection>(chunk.size);
        for (std::uint32_t row = 0; row < chunk.size; ++row) (*everything)[row] = row;
        all = std::move(everything);
    }
    return all;
}

Result<SelectionPtr> Predicate::matching_one(std::size_t condition, const Chunk& chunk) const {
    return true_rows(TRY(conditions_[condition]->evaluate(chunk)), chunk.size);
}

Predicate::Predicate(const std::vector<ExprPtr>& conditions, ExecContext& context)
    : conditions_(make_evaluators(conditions, context)),
      pace_(conditions, context),
      can_reevaluate_(!pace_.is_volatile() && can_reevaluate(conditions)) {}

Result<bool> Predicate::push(Chunk& chunk, PushTarget& target) const {
    return pace_.each_part(chunk, target, [&](Chunk& part) -> Result<bool> {
        if (Status filtered = filter(part); !filtered.ok()) {
            Error failure = filtered.take_error();
            const bool bisects =
                can_reevaluate_ && part.size > 1 && BatchSizer::is_data_exception(failure);
            if (!bisects && !pace_.should_retry(failure, target, part.size)) return failure;
            Chunk first = rows_between(part, 0, part.size / 2),
                  second = rows_between(part, part.size / 2, part.size);
            if (!TRY(push(first, target))) return false;
            return push(second, target);
        }
        return part.size == 0 || TRY(target.push(part));
    });
}

Status Predicate::filter(Chunk& chunk) const {
    for (const EvaluatorPtr& condition : conditions_) {
        if (chunk.size == 0) return {};
        Vector truth = TRY(condition->evaluate(chunk));
        SelectionPtr passed = true_rows(truth, chunk.size);
        if (passed->size() != chunk.size) chunk.select(passed);
    }
    return {};
}

namespace {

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
            return make_constant_node(expr);
        case ExprKind::kSlot:
            return make_slot_node(expr);
        case ExprKind::kParameter:
            return make_parameter_node(expr, context);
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
            return make_relabel_node(expr, context);
        case ExprKind::kTypmod:
            return make_typmod_node(expr, context);
        case ExprKind::kArrayCast:
            return make_array_cast_node(expr, context);
        case ExprKind::kElement:
            return make_element_node();
        case ExprKind::kLet:
            return make_let_node(expr, context);
        case ExprKind::kLetValue:
            return make_let_value_node(expr);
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
        return make_constant_node(*make_constant(scope->constants.at(&expr)));
    // The other expensive nodes detect constant arguments themselves.
    constexpr ExprKind kRowByRow[] = {kInOut,  kTypmod, kCase,  kCoalesce, kMinMax,
                                      kNullIf, kRow,    kField, kSubscript};
    EvaluatorPtr node = make_node(expr, context);
    if (std::ranges::count(kRowByRow, expr.kind) > 0 && is_same_for_all_rows(expr) &&
        volatility_of(expr) != Volatility::kVolatile)
        return std::make_unique<PerChunkNode>(std::move(node));
    return node;
}

}  // namespace aerolith
