#pragma once

#include <optional>

#include "executor/operator.h"

namespace aerolith {

/// A plan with its execution context and operator tree, used by one statement at a time. From the plan's second run on,
/// a reusable operator tree (executor/operators/reusable.h) is kept for the next statement.
class PlanInstance {
  public:
    explicit PlanInstance(PhysicalPlanPtr plan) : plan_(std::move(plan)) {}
    PlanInstance(const PlanInstance&) = delete;

    bool is_free_for(const PhysicalPlanPtr& plan) const { return plan == plan_ && !context_; }
    /// Starts an execution with `context`, which lives until close(), and returns the stored copy.
    /// REQUIRES: the instance is not open.
    ExecContext& open(ExecContext context) { return context_.emplace(std::move(context)); }
    ExecContext& context() { return *context_; }
    Status run(PushTarget& target);
    void close() { context_.reset(); }

  private:
    const PhysicalPlanPtr plan_;
    std::optional<ExecContext> context_;
    OperatorPtr kept_;
    bool has_run_ = false;
    std::optional<bool> is_reusable_;
};

}  // namespace aerolith
