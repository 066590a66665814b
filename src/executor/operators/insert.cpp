#include "executor/operators/operators.h"
#include "executor/operators/row_inserter.h"

namespace aerolith {
namespace {

class InsertOperator final : public Operator, RowInserter {
  public:
    InsertOperator(const PhysicalInsert& node, ExecContext& context)
        : RowInserter(node, context),
          node_(node),
          child_(make_operator_tree(node.child(), context)),
          values_(make_evaluators(node.values, context)) {}

    Status run(PushTarget& target) override {
        PacedSink sink(pace_, [&](const Chunk& chunk) -> Status {
            TRY(context_.eval.check_interrupts());
            std::vector<Vector> values = TRY(evaluate_all(values_, chunk));
            return insert({std::move(values), chunk.size}, target);
        });
        const bool updates = node_.conflict == ConflictClause::Action::kUpdate;
        TRY(triggers_.before_statement(Change::kInsert));
        if (updates) TRY(triggers_.before_statement(Change::kUpdate));
        // If functions or triggers may read the table meanwhile, each row must be written immediately.
        const bool is_alone = !context_.statement.in_turn && context_.statement.ctes.empty() &&
                              !node_.has_returning && !triggers_.fires_before(Change::kInsert);
        if (is_alone && !updates) writer_.begin_load();
        TRY(child_->run(sink));
        TRY(writer_.end_load());
        if (updates) TRY(triggers_.after_statement(Change::kUpdate));
        return triggers_.after_statement(Change::kInsert);
    }

  private:
    const PhysicalInsert& node_;
    OperatorPtr child_;
    std::vector<EvaluatorPtr> values_;
};

}  // namespace

OperatorPtr make_insert(const PhysicalInsert& node, ExecContext& context) {
    return std::make_unique<InsertOperator>(node, context);
}

}  // namespace aerolith
