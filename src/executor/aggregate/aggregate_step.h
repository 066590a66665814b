#pragma once

#include <cstddef>

#include "executor/aggregate/user_aggregate.h"
#include "executor/expression/evaluator.h"
#include "executor/keys/key_table.h"

namespace aerolith {

/// One aggregate call with its compiled argument, FILTER and ORDER BY expressions.
struct AggregateStep {
    const AggregateSpec* spec = nullptr;
    std::shared_ptr<const UserAggregate> own;  // null for a built-in aggregate
    const AggregateCall* call = nullptr;
    Type result;
    std::vector<Type> argument_types;
    std::vector<EvaluatorPtr> arguments;
    EvaluatorPtr filter;
    std::vector<EvaluatorPtr> order;
    /// Encodes the ORDER BY keys, followed by the arguments if the call has DISTINCT.
    KeyEncoder order_encoder{{}};
    KeyEncoder argument_encoder{{}};
    std::size_t state_offset = 0;

    /// Returns true if the input order matters, so that all rows must be buffered and sorted first.
    bool sorted() const {
        return !call->order.empty() ||
               (call->distinct && depends_on_input_order(*spec, result.oid));
    }
};

/// The aggregate calls of one plan node, and the memory layout of their states within a group.
class AggregateSteps {
  public:
    AggregateSteps(const std::vector<ExprPtr>& aggregates, ExecContext& context);

    std::size_t size() const { return steps_.size(); }
    const AggregateStep& operator[](std::size_t i) const { return steps_[i]; }
    auto begin() const { return steps_.begin(); }
    auto end() const { return steps_.end(); }
    /// Allocates and initializes the states of one group in `arena`.
    std::byte* new_states(Arena& arena) const;

  private:
    std::vector<AggregateStep> steps_;
    std::size_t state_bytes_ = 0;
};

}  // namespace aerolith
