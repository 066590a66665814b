#pragma once

#include "executor/operators/operator.h"

namespace aerolith {

/// A loop that runs an inner plan once for each row of a chunk. When one of its reads needs the network, the loop dry-runs
/// the plan for the later rows, so that their reads travel in the same request. The round trips of a chunk then depend
/// on the depth of the plan, not on its rows. See docs/internals/batched-reads.md.
class CorrelatedLoop final : ReadBatcher::Loop {
  public:
    /// `values` has the value of each of `correlations` for `rows` rows. If `stops_early`, the caller expects to need
    /// only the first rows of each run. All arguments must outlive the loop.
    CorrelatedLoop(const PhysicalNode& inner, const std::vector<Correlation>& correlations,
                   const std::vector<Vector>& values, std::size_t rows, bool stops_early,
                   ExecContext& context)
        : Loop(context.reads()),
          inner_(inner),
          correlations_(correlations),
          values_(values),
          rows_(rows),
          stops_early_(stops_early),
          context_(context) {}

    /// Assigns the values of `row` to the correlation parameters. REQUIRES: the rows ascend.
    void begin_row(std::size_t row) {
        next_ = row + 1;
        assign(row, context_);
    }

  private:
    void assign(std::size_t row, ExecContext& context) const {
        for (std::size_t i = 0; i < values_.size(); ++i)
            context.worker.correlations[correlations_[i].parameter - kFirstCorrelation] =
                values_[i].value(row);
    }
    Status dry_run() override;
    Status dry_run_later_rows();

    const PhysicalNode& inner_;
    const std::vector<Correlation>& correlations_;
    const std::vector<Vector>& values_;
    const std::size_t rows_;
    const bool stops_early_;
    ExecContext& context_;
    std::size_t next_ = 0;
    std::vector<bool> is_predicted_;  // for each row: another dry run would find no further read
    std::uint64_t evictions_ = 0;     // ReadBatcher::evictions() for which `is_predicted_` holds
};

/// Returns the error that ends a dry run at an operation which it must not perform.
Error not_in_dry_run();

}  // namespace aerolith
