#include "executor/expression/evaluator.h"
#include "executor/expression/slices.h"
#include "executor/keys/key_columns.h"
#include "executor/operators/operators.h"
#include "executor/spill/key_set.h"
#include "executor/spill/row_spool.h"

namespace aerolith {
namespace {

std::vector<Type> compared_types(const PhysicalRecursive& node) {
    std::vector<Type> types;
    for (const std::uint32_t slot : node.compared) types.push_back(node.types[slot]);
    return types;
}

/// WITH RECURSIVE: runs the second child over the rows of the previous iteration until it returns none. Rows are pushed
/// as they are produced, so a LIMIT above ends even an infinite recursion.
class RecursiveOperator final : public Operator {
  public:
    RecursiveOperator(const PhysicalRecursive& node, ExecContext& context)
        : node_(node),
          initial_(make_operator_tree(node.child(0), context)),
          recursive_(make_operator_tree(node.child(1), context)),
          encoder_(key_columns(compared_types(node))),
          context_(context) {}

    Status run(PushTarget& target) override {
        seen_ = std::make_unique<KeySet>(context_.temp, context_.eval,
                                         context_.settings.hash_mem_bytes);
        std::unique_ptr<RowSpool> rows = new_rows();
        std::size_t child = 0;
        bool stopped = false;
        TransformTarget round(target, [&](const Chunk& chunk) -> Result<bool> {
            Chunk out = select_columns(chunk, node_.inputs[child]);
            for (std::size_t i = 0; i < out.columns.size(); ++i)
                out.columns[i].set_type(node_.types[i]);
            if (!node_.all) TRY(drop_seen(out));
            if (out.size == 0) return true;
            TRY(rows->add(out));
            stopped = !TRY(target.push(out));
            return !stopped;
        });
        TRY(initial_->run(round));
        child = 1;
        while (!stopped && rows->rows() > 0) {
            TRY(context_.eval.check_interrupts());
            WorkingTable working(std::exchange(rows, new_rows()));
            TRY(working.rows->finish());
            auto outer = context_.statement.ctes.find(node_.cte);
            CteSource* saved = outer == context_.statement.ctes.end() ? nullptr : outer->second;
            context_.statement.ctes[node_.cte] = &working;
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

    Status drop_seen(Chunk& rows) {
        KeyBatch keys;
        keys.encode(encoder_, select_columns(rows, node_.compared).columns, rows.size);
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
