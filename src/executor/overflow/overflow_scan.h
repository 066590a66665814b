#pragma once

#include "executor/expression/evaluator.h"
#include "executor/operators/operator.h"
#include "executor/overflow/overflow_reader.h"
#include "planner/nodes/scan.h"

namespace aerolith {

/// Passes on the rows of a scan with their large values. Reads only the parts of documents that the
/// plan uses, and nothing for rows that fail the leading conditions on other columns.
class OverflowScan {
  public:
    /// `filter`: of these conditions over the scan's slots.
    OverflowScan(const PhysicalScan& scan, const std::vector<ExprPtr>& conditions,
                 const Predicate& filter, ExecContext& context);

    const OverflowReader& reader() const { return reader_; }
    /// As Predicate::push(), of rows as they are stored.
    Result<bool> push(Chunk& rows, PushTarget& target);
    /// The same for rows that have only user values, as those from index entries do.
    Result<bool> push_values(Chunk& rows, PushTarget& target) { return filter_.push(rows, target); }

  private:
    bool reads_references(const Expr& condition, const Chunk& rows) const;
    Status choose_parts();

    const PhysicalScan& scan_;
    const std::vector<ExprPtr>& conditions_;
    const Predicate& filter_;
    ExecContext& context_;
    OverflowReader reader_;
};

}  // namespace aerolith
