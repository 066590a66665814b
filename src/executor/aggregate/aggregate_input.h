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
    /// Returns the child's column types, followed by the types of the group keys that are not plain columns.
    const std::vector<Type>& row_types() const { return row_types_; }
    const KeyEncoder& encoder() const { return encoder_; }
    std::size_t group_count() const { return groups_.size(); }
    /// Evaluates and returns the group keys of the child's `rows`. Keys that are not plain columns are also appended to
    /// `rows`, which then has row_types().
    Result<std::vector<Vector>> group_values(Chunk& rows) const;
    /// Adds a chunk of the child's rows to `table`. `keys` is scratch space.
    Status add(Chunk& rows, GroupTable& table, KeyBatch& keys) const;
    /// Returns a target that adds all rows to `table`.
    auto sink_into(GroupTable& table) const {
        return CallbackSink([this, &table, keys = KeyBatch()](Chunk& rows) mutable {
            return add(rows, table, keys);
        });
    }
    /// Pushes the groups of `table`, then aggregates and pushes the rows that it spilled. Returns false if `target` needs
    /// no more rows.
    Result<bool> push_all_groups(std::unique_ptr<GroupTable> table, PushTarget& target,
                                 HashUsage& usage) const;

  private:
    std::size_t child_width_;
    std::vector<EvaluatorPtr> groups_;
    std::vector<Type> group_types_;
    std::vector<std::uint32_t> value_slots_;  // column of each group key
    KeyEncoder encoder_;
    AggregateSteps steps_;
    std::vector<Type> row_types_;
    ExecContext& context_;
};

}  // namespace aerolith
