#pragma once

#include <optional>

#include "executor/operators/operator.h"

namespace aerolith {

/// A plan with the context and the operators that run it, for one statement at a time. Operators
/// that can (executor/operators/renewable.h) are kept for the next one, once the plan has run twice.
class PlanInstance {
  public:
    explicit PlanInstance(PhysicalPlanPtr plan) : plan_(std::move(plan)) {}
    PlanInstance(const PlanInstance&) = delete;

    bool is_free_for(const PhysicalPlanPtr& plan) const { return plan == plan_ && !context_; }
    /// The context lives until close(). REQUIRES: it is free.
    ExecContext& open(ExecContext context) { return context_.emplace(std::move(context)); }
    ExecContext& context() { return *context_; }
    Status run(PushTarget& target);
    void close() { context_.reset(); }

  private:
    const PhysicalPlanPtr plan_;
    std::optional<ExecContext> context_;
    OperatorPtr kept_;
    bool has_run_ = false;
    std::optional<bool> is_renewable_;
};

}  // namespace aerolith
