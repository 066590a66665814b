#pragma once

#include <map>
#include <memory>
#include <vector>

#include "planner/logical/operators.h"

namespace aerolith {

class BindContext;

/// Replaces references to virtual generated columns with their expressions. This is the last step of binding, so
/// privileges, grouping, collations and views treat such a column like any other, and no plan reads it.
class VirtualColumns {
  public:
    /// Records that `row` holds all columns of one row of `table`. If an outer join can extend the row with NULLs, it
    /// must include tableoid. Does nothing if the table has no virtual columns.
    void add_row(const RelationDescriptor& table, const std::vector<ScanColumn>& row);
    /// Returns whether `id` is a virtual column of a recorded row. An operator that names its input columns by id, and not
    /// through expressions, needs a projection of such a column.
    bool contains(ColumnId id) const { return rows_.contains(id); }
    /// Makes references to `id` read the NULL that rows hold.
    void leave_unexpanded(ColumnId id) { rows_.erase(id); }
    /// Replaces the references to the virtual columns of all recorded rows, also in subqueries.
    Status expand(BindContext& context, LogicalOp& plan) const;
    Result<ExprPtr> expand(BindContext& context, ExprPtr expr) const;

  private:
    struct Row {
        RelationDescriptor table;
        std::vector<ScanColumn> columns;
    };
    using Ids = std::set<ColumnId>;
    /// Expands the tree, except for the columns in `computed`. Adds those that the tree computes under their own id.
    Status expand_tree(BindContext& context, LogicalOp& op, const Ids& nullable,
                       Ids& computed) const;
    Status expand_node(BindContext& context, ExprPtr& node, const Ids& nullable,
                       const Ids& computed) const;
    Result<ExprPtr> bind_value(BindContext& context, ColumnId id, bool is_nullable) const;

    std::map<ColumnId, std::shared_ptr<const Row>> rows_;  // by the id of each virtual column
};

/// Adds the columns on the nullable sides of all outer joins to `out`.
void collect_null_extended(const LogicalOp& op, std::set<ColumnId>& out);

/// Returns `value`, an expression of `type` over `row`, changed to yield NULL where an outer join found no such row.
/// REQUIRES: `row` includes tableoid.
ExprPtr if_row_exists(ExprPtr value, Type type, const std::vector<ScanColumn>& row);

/// Returns `expr`, an expression over `row`, with the virtual columns of `table` replaced.
Result<ExprPtr> expand_virtual_columns(BindContext& context, ExprPtr expr,
                                       const RelationDescriptor& table,
                                       const std::vector<ScanColumn>& row);

}  // namespace aerolith
