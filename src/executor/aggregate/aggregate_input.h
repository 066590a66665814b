#pragma once

#include "executor/aggregate/group_table.h"
#include "planner/nodes/aggregate.h"

namespace aerolith {

/// Evaluates the GROUP BY keys of input rows and passes the rows to a GroupTable. Its evaluators are bound to one
/// ExecContext, so each worker needs its own instance.
class AggregateInput {
  public:
    AggregateInput(const PhysicalAggregate& node, ExecContext& context);

    /// Returns an empty table. `level` is the recursion depth of spilling, 0 for the first pass.
    std::unique_ptr<GroupTable> new_table(int level) const {
        return std::make_unique<GroupTable>(steps_, group_types_, value_slots_, level, context_);
    }
    /// Returns the types of a table's input. Those of rows are the child's, followed by those of the group keys that are not
    /// plain columns.
    const std::vector<Type>& types(GroupInput kind) const {
        return kind == GroupInput::kRows ? row_types_ : state_types_;
    }
    /// Adds a chunk of the child's rows to `table`. `keys` is scratch space.
    Status add(Chunk& rows, GroupTable& table, KeyBatch& keys) const;
    /// Like add(), for a chunk that has the types() of `kind`.
    Status add_evaluated(Chunk& input, GroupInput kind, GroupTable& table, KeyBatch& keys) const;
    /// Returns a target that adds all rows to `table`.
    auto sink_into(GroupTable& table) const {
        return CallbackSink([this, &table, keys = KeyBatch()](Chunk& rows) mutable {
            return add(rows, table, keys);
        });
    }
    /// Pushes the groups of `table`, then aggregates and pushes the rows that it spilled. Returns false if `target` needs
    /// no more rows. `complete`, if set, is called for each table before its groups are pushed.
    Result<bool> push_all_groups(std::unique_ptr<GroupTable> table, PushTarget& target,
                                 HashUsage& usage,
                                 const std::function<Status(GroupTable&)>& complete = {}) const;

  private:
    std::size_t child_width_;
    std::vector<EvaluatorPtr> groups_;
    std::vector<Type> group_types_;
    std::vector<std::uint32_t> value_slots_;  // column of each group key
    KeyEncoder encoder_;
    AggregateSteps steps_;
    std::vector<Type> row_types_, state_types_;
    ExecContext& context_;
};

}  // namespace aerolith
