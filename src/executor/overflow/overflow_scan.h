#pragma once

#include "executor/expression/evaluator.h"
#include "executor/operator.h"
#include "executor/overflow/overflow_reader.h"
#include "planner/nodes/scan.h"

namespace aerolith {

/// Loads the out-of-line values of scanned rows and applies the filter. Reads only the parts of documents that the plan
/// uses, and nothing for rows that fail the leading conditions on other columns.
class OverflowScan {
  public:
    /// `filter` is the compiled form of `conditions`, which refer to the scan's slots.
    OverflowScan(const PhysicalScan& scan, const std::vector<ExprPtr>& conditions,
                 const Predicate& filter, ExecContext& context);

    const OverflowReader& reader() const { return reader_; }
    /// Like Predicate::push(), for stored rows that may contain references to out-of-line values.
    Result<bool> push(Chunk& rows, PushTarget& target);
    /// Like push(), for rows without references to out-of-line values, such as those decoded from index entries.
    Result<bool> push_values(Chunk& rows, PushTarget& target) { return filter_.push(rows, target); }

  private:
    bool reads_references(const Expr& condition, const Chunk& rows) const;
    /// Evaluates the operands of the paths for `row`, which is a chunk of one row.
    Result<OverflowReader::Parts> parts_for(std::size_t slot, const Chunk& row);
    Status choose_parts(const Chunk& rows);

    const PhysicalScan& scan_;
    const std::vector<ExprPtr>& conditions_;
    const Predicate& filter_;
    ExecContext& context_;
    OverflowReader reader_;
};

}  // namespace aerolith
