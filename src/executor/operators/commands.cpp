#include "executor/operators/operators.h"

namespace aerolith {
namespace {

class CommandsOperator final : public Operator {
  public:
    CommandsOperator(const PhysicalCommands& node, ExecContext& context)
        : node_(node), context_(context) {}

    Status run(PushTarget& target) override {
        std::uint64_t discarded = 0;
        CallbackSink discard([&](const Chunk& chunk) {
            discarded += chunk.size;
            return Status();
        });
        std::uint64_t affected = context_.statement.rows_affected;
        for (std::size_t i = 0; i < node_.children.size(); ++i) {
            if (i > 0) {
                TRY(process_statement_events(context_));
                context_.snapshot.visible_before =
                    context_.transaction.advance_command().visible_before;
            }
            context_.statement.rows_affected = discarded = 0;
            // Operators capture their snapshot when they are constructed.
            TRY(make_operator_tree(node_.child(i), context_)
                    ->run(i == node_.returning ? target : discard));
            // The query that implements an UPDATE of a system catalog returns one row for each that it changes.
            if (i == node_.counted)
                affected += std::max(context_.statement.rows_affected, discarded);
        }
        context_.statement.rows_affected = affected;
        return {};
    }

  private:
    const PhysicalCommands& node_;
    ExecContext& context_;
};

}  // namespace

OperatorPtr make_commands(const PhysicalCommands& node, ExecContext& context) {
    return std::make_unique<CommandsOperator>(node, context);
}

}  // namespace aerolith
