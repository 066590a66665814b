#pragma once

#include "executor/operator.h"

namespace aerolith {

/// A loop that runs a plan many times. When one of its reads needs the network, the loop dry-runs the plan for the later
/// iterations, so that their reads travel in the same request. The round trips then depend on the depth of the plan, not
/// on the iterations. See docs/internals/batched-reads.md.
class DryRunLoop : ReadBatcher::Loop {
  public:
    struct Progress {
        std::vector<bool>
            is_predicted;  ///< for each iteration: another dry run would find no further read
        std::uint64_t evictions = 0;  ///< ReadBatcher::evictions() for which `is_predicted` holds
    };

  protected:
    /// If `stops_early`, the caller expects to need only the first rows of each run. All arguments must outlive the loop.
    DryRunLoop(const PhysicalNode& plan, Progress& progress, std::size_t iterations,
               bool stops_early, ExecContext& context)
        : Loop(context.reads()),
          context_(context),
          plan_(plan),
          progress_(progress),
          iterations_(iterations),
          stops_early_(stops_early) {}
    ~DryRunLoop() = default;

    /// Gives the context the inputs of an iteration.
    virtual void assign(std::size_t iteration, ExecContext& context) = 0;
    /// Returns the plan of an iteration, or nullptr to skip it.
    virtual const PhysicalNode* plan_of(std::size_t) const { return &plan_; }

    ExecContext& context_;
    std::size_t next_ = 0;  // the first of the later iterations
    bool varies_parameters_ = false;
    std::size_t correlation_count_ = 0;  // if the plan is not a part of the running one

  private:
    Status dry_run() override;
    Status dry_run_later_iterations(ExecContext& dry);

    const PhysicalNode& plan_;
    Progress& progress_;
    const std::size_t iterations_;
    const bool stops_early_;
};

/// The DryRunLoop that runs an inner plan once for each row of a chunk.
class CorrelatedLoop final : DryRunLoop {
  public:
    /// `values` has the value of each of `correlations` for `rows` rows.
    CorrelatedLoop(const PhysicalNode& inner, const std::vector<Correlation>& correlations,
                   const std::vector<Vector>& values, std::size_t rows, bool stops_early,
                   ExecContext& context)
        : DryRunLoop(inner, progress_, values.empty() ? 0 : rows, stops_early, context),
          correlations_(correlations),
          values_(values) {}

    /// Assigns the values of `row` to the correlation parameters. REQUIRES: the rows ascend.
    void begin_row(std::size_t row) {
        next_ = row + 1;
        assign(row, context_);
    }

  private:
    void assign(std::size_t row, ExecContext& context) override {
        for (std::size_t i = 0; i < values_.size(); ++i)
            context.worker.correlations[correlations_[i].parameter - kFirstCorrelation] =
                values_[i].value(row);
    }

    const std::vector<Correlation>& correlations_;
    const std::vector<Vector>& values_;
    Progress progress_;
};

/// Returns whether the plan is cheap enough to run it on speculation.
bool reads_few_rows(const PhysicalNode& plan);

/// The DryRunLoop over plans that do not depend on each other: the arms of a UNION, or uncorrelated subqueries. It skips
/// those that read many rows.
class SiblingLoop final : DryRunLoop {
  public:
    /// `plans` must outlive the loop. REQUIRES: it is not empty.
    SiblingLoop(const std::vector<const PhysicalNode*>& plans, ExecContext& context)
        : DryRunLoop(*plans.front(), progress_, plans.size(), false, context), plans_(plans) {
        varies_parameters_ = true;
    }

    void begin_plan(std::size_t position) { next_ = position + 1; }

  private:
    void assign(std::size_t, ExecContext&) override {}
    const PhysicalNode* plan_of(std::size_t position) const override {
        return reads_few_rows(*plans_[position]) ? plans_[position] : nullptr;
    }

    const std::vector<const PhysicalNode*>& plans_;
    Progress progress_;
};

/// Calls `work` with a context for dry runs of the statement, whose reads go to `batcher`.
Status with_dry_run_context(ExecContext& context, ReadBatcher& batcher,
                            const std::function<Status(ExecContext&)>& work);
/// Returns the error that ends a dry run at an operation which it must not perform.
Error not_in_dry_run();

}  // namespace aerolith
