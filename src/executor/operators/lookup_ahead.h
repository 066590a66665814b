#pragma once

#include "executor/context.h"
#include "executor/rows/table_format.h"
#include "planner/nodes/scan.h"
#include "txn/rows/rows_ahead.h"

namespace aerolith {

/// Gets the rows that a join is about to look up by their unique keys, one for each row of its
/// other side, together: each may be at another node.
class LookupAhead {
  public:
    /// `inner`: what the join runs for each row; nothing is got ahead when that is no such lookup,
    /// or of a table that all nodes have.
    LookupAhead(const PhysicalNode& inner, ExecContext& context);

    bool is_of_use() const { return scan_ != nullptr; }
    /// `set_row`: makes one of the rows the one that the lookup is for.
    Status get(std::size_t rows, const std::function<void(std::size_t row)>& set_row);
    const RowsAhead& rows() const { return rows_; }

  private:
    const PhysicalScan* scan_ = nullptr;
    ExecContext& context_;
    RowsAhead rows_;
};

}  // namespace aerolith
