#include "executor/expression/evaluator.h"
#include "executor/keys/key_columns.h"
#include "executor/operators/operators.h"
#include "executor/spill/key_set.h"
#include "executor/spill/row_spool.h"

namespace aerolith {
namespace {

/// WITH RECURSIVE: runs the second child over the rows of the previous iteration until it returns none. Rows are pushed
/// as they are produced, so a LIMIT above ends even an infinite recursion.
class RecursiveOperator final : public Operator {
  public:
    RecursiveOperator(const PhysicalRecursive& node, ExecContext& context)
        : node_(node),
          initial_(make_operator_tree(node.child(0), context)),
          recursive_(make_operator_tree(node.child(1), context)),
          encoder_(key_columns(node.types)),
          context_(context) {}

    Status run(PushTarget& target) override {
        seen_ = std::make_unique<KeySet>(context_.temp, context_.eval,
                                         context_.settings.hash_mem_bytes);
        Round round(*this, node_.inputs[0], target);
        round.rows = new_rows();
        TRY(initial_->run(round));
        while (!round.stopped && round.rows->rows() > 0) {
            TRY(context_.eval.check_interrupts());
            WorkingTable working(std::exchange(round.rows, new_rows()));
            TRY(working.rows->finish());
            auto outer = context_.statement.ctes.find(node_.cte);
            CteSource* saved = outer == context_.statement.ctes.end() ? nullptr : outer->second;
            context_.statement.ctes[node_.cte] = &working;
            round.inputs = &node_.inputs[1];
            Status status = recursive_->run(round);
            if (saved)
                context_.statement.ctes[node_.cte] = saved;
            else
                context_.statement.ctes.erase(node_.cte);
            TRY(std::move(status));
        }
        return {};
    }

  private:
    struct WorkingTable final : CteSource {
        explicit WorkingTable(std::unique_ptr<RowSpool> of_round) : rows(std::move(of_round)) {}
        Result<const RowSpool*> all() override { return rows.get(); }
        std::unique_ptr<RowSpool> rows;
    };

    std::unique_ptr<RowSpool> new_rows() const {
        return std::make_unique<RowSpool>(node_.types, context_.temp,
                                          context_.settings.work_mem_bytes);
    }

    struct Round final : PushTarget {
        Round(RecursiveOperator& op, const std::vector<std::uint32_t>& inputs, PushTarget& target)
            : op(op), inputs(&inputs), target(target) {}
        Result<bool> push(Chunk& chunk) override {
            Chunk out;
            out.size = chunk.size;
            for (std::size_t i = 0; i < inputs->size(); ++i) {
                out.columns.push_back(chunk.columns[(*inputs)[i]]);
                out.columns.back().set_type(op.node_.types[i]);
            }
            if (!op.node_.all) TRY(op.drop_seen(out));
            if (out.size == 0) return true;
            TRY(rows->add(out));
            stopped = !TRY(target.push(out));
            return !stopped;
        }
        std::uint64_t wanted() const override { return target.wanted(); }
        RecursiveOperator& op;
        const std::vector<std::uint32_t>* inputs;
        PushTarget& target;
        std::unique_ptr<RowSpool> rows;
        bool stopped = false;
    };

    Status drop_seen(Chunk& rows) {
        KeyBatch keys;
        keys.encode(encoder_, rows.columns, rows.size);
        auto fresh = std::make_shared<Selection>();
        TRY(seen_->insert(keys, *fresh));
        if (fresh->size() < rows.size) rows.select(fresh);
        return {};
    }

    const PhysicalRecursive& node_;
    OperatorPtr initial_, recursive_;
    KeyEncoder encoder_;
    std::unique_ptr<KeySet> seen_;
    ExecContext& context_;
};

}  // namespace

OperatorPtr make_recursive(const PhysicalRecursive& node, ExecContext& context) {
    return std::make_unique<RecursiveOperator>(node, context);
}

}  // namespace aerolith
