#pragma once

#include "executor/context.h"
#include "planner/logical/expr.h"
#include "planner/nodes/node.h"

namespace aerolith {

/// One call of an aggregate that CREATE AGGREGATE has made, in the form of a built-in one: its
/// functions are called for one row after the other. Has to outlive its states.
class OwnAggregate {
  public:
    /// Null: `function` is built in. What is wrong with the call is said when it is run.
    static std::shared_ptr<const OwnAggregate> of(const AggregateFunction& function,
                                                  const Expr& call, const ExecContext& context);
    /// Of all of them, but for `initialise`.
    static const AggregateSpec kSpec;
    void initialise(std::byte* state) const;

  private:
    struct State;

    Status resolve(Oid aggregate, const Expr& call, EvalContext& eval);
    Status add_row(State& state, std::span<const Vector> arguments, std::size_t row,
                   EvalContext& eval, Arena& arena) const;
    Status finish(const State& state, EvalContext& eval, Vector& out, std::size_t row) const;
    Value value_of(const State& state) const;

    CatalogPtr catalog_;  // has the functions
    Status resolved_;
    const ScalarFunction* transition_ = nullptr;
    const ScalarFunction* final_ = nullptr;
    Value initial_;  // has the type of the state
    Physical physical_ = Physical::kBytes;
    std::vector<Vector> final_extras_;
};

}  // namespace aerolith
