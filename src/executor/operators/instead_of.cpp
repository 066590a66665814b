#include "executor/operators/modify.h"
#include "executor/operators/operators.h"

namespace aerolith {
namespace {

/// Runs INSERT, UPDATE or DELETE on a view by firing its INSTEAD OF triggers for each row.
class InsteadOfOperator final : public Operator, ModifyBase, PushTarget {
  public:
    InsteadOfOperator(const PhysicalModify& node, ExecContext& context)
        : ModifyBase(node, context), child_(make_operator_tree(node.child(), context)) {
        if (node.kind == PlanKind::kInsert) {
            for (const ExprPtr& value : static_cast<const PhysicalInsert&>(node).values)
                values_.emplace_back(values_.size(), make_evaluator(*value, context));
        } else if (node.kind == PlanKind::kUpdate) {
            const auto& update = static_cast<const PhysicalUpdate&>(node);
            for (const auto& [position, value] : update.assignments)
                values_.emplace_back(position, make_evaluator(*value, context));
            triggers_.set_updated(node.given);
            operation_ = Change::kUpdate;
            mark_ = &update.mark;
        } else {
            operation_ = Change::kDelete;
            mark_ = &static_cast<const PhysicalDelete&>(node).mark;
        }
    }

    Status run(PushTarget& target) override {
        target_ = &target;
        return run_between(operation_, *child_, *this);
    }

  private:
    Result<bool> push(Chunk& chunk) override {
        for (std::size_t row = 0; row < chunk.size; ++row) {
            TRY(context_.eval.check_interrupts());
            const Chunk input = row_at(chunk, row);
            const Chunk before = mark_ ? old_rows_of(input, *mark_, modify_.row)
                                       : Chunk{std::vector<Vector>(modify_.row.size()), 1};
            Chunk after = before;
            for (const auto& [position, value] : values_)
                after.columns[position] = TRY(value->evaluate(input));
            if (!TRY(triggers_.before_row(operation_, mark_ ? &before : nullptr,
                                          operation_ == Change::kDelete ? nullptr : &after)))
                continue;
            TRY(checks_.check(RowCheck::Kind::kViewOption, operation_, after));
            TRY(push_returning(after, &input, *target_));
        }
        return true;
    }

    OperatorPtr child_;
    Triggers::Operation operation_ = Change::kInsert;
    const PhysicalRowMark* mark_ = nullptr;
    std::vector<std::pair<std::size_t, EvaluatorPtr>> values_;  // by position in the row
    PushTarget* target_ = nullptr;
};

}  // namespace

OperatorPtr make_instead_of(const PhysicalModify& node, ExecContext& context) {
    return std::make_unique<InsteadOfOperator>(node, context);
}

}  // namespace aerolith
