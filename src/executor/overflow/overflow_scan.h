#pragma once

#include "executor/expression/evaluator.h"
#include "executor/operators/operator.h"
#include "executor/overflow/overflow_reader.h"
#include "planner/nodes/scan.h"

namespace aerolith {

/// How a scan passes on rows with large documents: it reads of them what the plan looks at, and
/// nothing for rows that its first conditions turn away without a look.
class OverflowScan {
  public:
    /// `filter`: of these conditions over the scan's slots.
    OverflowScan(const PhysicalScan& scan, const std::vector<ExprPtr>& conditions,
                 const Predicate& filter, ExecContext& context);

    const OverflowReader& reader() const { return reader_; }
    /// As Predicate::push(), of rows as they are stored.
    Result<bool> push(Chunk& rows, PushTarget& target);

  private:
    bool looks_at_documents(const Expr& condition) const;
    Status choose_parts();

    const PhysicalScan& scan_;
    const std::vector<ExprPtr>& conditions_;
    const Predicate& filter_;
    ExecContext& context_;
    OverflowReader reader_;
};

}  // namespace aerolith
