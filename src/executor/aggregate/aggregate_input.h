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
    /// Runs `child` and adds all its rows to `table`.
    Status feed(Operator& child, GroupTable& table) const;
    /// Runs `child` and adds each chunk to the table that `next` returns for it.
    Status feed(Operator& child, const std::function<Result<GroupTable*>()>& next) const;

  private:
    struct WithValues;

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
