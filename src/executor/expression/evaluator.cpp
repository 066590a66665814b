#include "executor/expression/evaluator.h"

#include "planner/physical/plan.h"
#include "types/number_loops.h"

namespace aerolith {

std::vector<EvaluatorPtr> make_evaluators(const std::vector<ExprPtr>& exprs, ExecContext& context) {
    std::vector<EvaluatorPtr> evaluators;
    evaluators.reserve(exprs.size());
    for (const ExprPtr& expr : exprs) evaluators.push_back(make_evaluator(*expr, context));
    return evaluators;
}

std::vector<EvaluatorPtr> make_evaluators(const std::vector<SortKey>& keys, ExecContext& context) {
    std::vector<EvaluatorPtr> evaluators;
    for (const SortKey& key : keys) evaluators.push_back(make_evaluator(*key.expr, context));
    return evaluators;
}

Result<std::vector<Vector>> evaluate_all(std::span<const EvaluatorPtr> evaluators,
                                         const Chunk& chunk) {
    std::vector<Vector> values;
    values.reserve(evaluators.size());
    for (const EvaluatorPtr& each : evaluators) values.push_back(TRY(each->evaluate(chunk)));
    return values;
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
    return all ? all : std::make_shared<const Selection>(row_numbers(0, chunk.size));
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

}  // namespace aerolith
