#pragma once

#include "executor/context.h"
#include "executor/rows/table_format.h"
#include "planner/nodes/scan.h"
#include "txn/rows/prefetched_rows.h"

namespace aerolith {

/// Prefetches in one batch the rows that a nested loop join is about to look up by unique key, one per outer row. This
/// saves a round trip per row when they are stored on other nodes.
class LookupPrefetcher {
  public:
    /// `inner` is the plan that the join runs for each outer row. Prefetching is off unless it is a unique lookup in a
    /// table that some node does not replicate.
    LookupPrefetcher(const PhysicalNode& inner, ExecContext& context);

    /// Returns true if prefetching applies.
    bool is_enabled() const { return scan_ != nullptr; }
    /// Prefetches for `rows` outer rows. `set_row` must set the correlation parameters to those of the given row.
    /// REQUIRES: is_enabled().
    Status get(std::size_t rows, const std::function<void(std::size_t row)>& set_row);
    const PrefetchedRows& rows() const { return rows_; }

  private:
    const PhysicalScan* scan_ = nullptr;
    ExecContext& context_;
    PrefetchedRows rows_;
};

}  // namespace aerolith
