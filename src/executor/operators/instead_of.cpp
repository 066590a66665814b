#include <deque>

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

/// Runs MERGE on a view by firing the INSTEAD OF triggers of each row's action.
class InsteadOfMergeOperator final : public Operator, ModifyBase, PushTarget {
  public:
    InsteadOfMergeOperator(const PhysicalMerge& node, ExecContext& context)
        : ModifyBase(node, context),
          node_(node),
          child_(make_operator_tree(node.child(), context)) {
        for (const PhysicalMergeAction& action : node.actions) {
            Clause& clause = clauses_.emplace_back(action, context);
            for (const auto& [position, value] : action.values)
                clause.values.push_back(make_evaluator(*value, context));
        }
    }

    Status run(PushTarget& target) override {
        target_ = &target;
        return run_merge_between(node_, *child_, *this);
    }

  private:
    using Kind = MergeAction::Kind;

    struct Clause {
        Clause(const PhysicalMergeAction& action, ExecContext& context)
            : action(action), condition(action.condition, context) {}

        const PhysicalMergeAction& action;
        const Predicate condition;
        std::vector<EvaluatorPtr> values;
    };

    Result<bool> push(Chunk& chunk) override {
        for (std::size_t row = 0; row < chunk.size; ++row) {
            TRY(context_.eval.check_interrupts());
            const Chunk joined = row_at(chunk, row);
            const bool has_target = !joined.columns[node_.mark.row_key_slot].is_null(0);
            const bool lacks_source = TRY(has_source_.matching(joined))->empty();
            for (const Clause& clause : clauses_) {
                if (clause.action.matched != has_target ||
                    clause.action.by_source != lacks_source ||
                    TRY(clause.condition.matching(joined))->empty())
                    continue;
                if (clause.action.kind != Kind::kNothing) TRY(fire(clause, joined));
                break;
            }
        }
        return true;
    }

    Status fire(const Clause& clause, Chunk joined) {
        const Triggers::Operation operation = operation_of(clause.action.kind);
        const bool deletes = operation == Change::kDelete;
        const Chunk before = old_rows_of(joined, node_.mark, node_.row);
        Chunk after = before;
        for (std::size_t i = 0; i < clause.values.size(); ++i)
            after.columns[clause.action.values[i].first] = TRY(clause.values[i]->evaluate(joined));
        if (!TRY(triggers_.before_row(operation, clause.action.matched ? &before : nullptr,
                                      deletes ? nullptr : &after)))
            return {};
        if (!deletes) TRY(checks_.check(RowCheck::Kind::kViewOption, operation, after));
        joined.columns.push_back(Vector::constant(Value::text(operation_name(operation))));
        return push_returning(after, &joined, *target_);
    }

    const PhysicalMerge& node_;
    OperatorPtr child_;
    const Predicate has_source_{node_.has_source, context_};
    std::deque<Clause> clauses_;
    PushTarget* target_ = nullptr;
};

}  // namespace

OperatorPtr make_instead_of(const PhysicalModify& node, ExecContext& context) {
    if (node.kind == PlanKind::kMerge)
        return std::make_unique<InsteadOfMergeOperator>(static_cast<const PhysicalMerge&>(node),
                                                        context);
    return std::make_unique<InsteadOfOperator>(node, context);
}

}  // namespace aerolith
