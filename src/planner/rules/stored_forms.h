#pragma once

#include "planner/rules/rule.h"

namespace aerolith {

/// Makes scans return a column a second time, in a form that depends on how each value is stored.
class StoredForms {
  public:
    /// Tells `scan` how to return `column` as the new column `stored`. Returns false to refuse.
    using Mark = std::function<bool(LogicalScan& scan, const ScanColumn& column, ColumnId stored)>;
    StoredForms(RuleContext& context, Mark mark) : context_(context), mark_(std::move(mark)) {}

    /// Makes the child of `op` that returns the column `id` also return its stored form. Returns nullopt if the column
    /// does not come unchanged from tables. prune_columns removes the columns that a failed attempt has added.
    std::optional<OutputColumn> add_below(LogicalOp& op, ColumnId id);

  private:
    std::optional<OutputColumn> add(LogicalOp& op, ColumnId id);
    std::optional<OutputColumn> add_to_scan(LogicalScan& scan, ColumnId id);
    std::optional<OutputColumn> add_to_project(LogicalProject& project, ColumnId id);
    std::optional<OutputColumn> add_to_append(LogicalSetOperation& append, ColumnId id);

    RuleContext& context_;
    const Mark mark_;
};

}  // namespace aerolith
