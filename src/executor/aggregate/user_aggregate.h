#pragma once

#include "executor/context.h"
#include "planner/logical/expr.h"
#include "planner/nodes/node.h"

namespace aerolith {

/// Adapts one call of a user-defined aggregate (CREATE AGGREGATE) to the interface of built-in aggregates. The
/// transition function is called row by row. Must outlive the states that it initializes.
class UserAggregate {
  public:
    /// Returns nullptr if the callbacks of `function` evaluate the call. Errors in resolving the call are deferred until
    /// it is executed. `prefers_moving` selects the moving-aggregate functions, if there are any.
    static std::shared_ptr<const UserAggregate> of(const AggregateFunction& function,
                                                   const Expr& call, const ExecContext& context,
                                                   bool prefers_moving = false);
    /// The AggregateSpec shared by all user-defined aggregates. States must be set up with UserAggregate::initialise()
    /// instead of AggregateSpec::initialise.
    static const AggregateSpec kSpec;
    void initialise(std::byte* state) const;
    bool can_remove() const { return inverse_ != nullptr; }
    /// Removes the oldest row from `state`. Returns false if the inverse transition function declines; the caller must
    /// then aggregate the frame again. REQUIRES: can_remove().
    Result<bool> remove_row(std::byte* state, std::span<const Vector> arguments, std::size_t row,
                            EvalContext& eval, Arena& arena) const;

  private:
    struct State;

    Status resolve(Oid aggregate, const Expr& call, bool prefers_moving, EvalContext& eval);
    bool skips(std::span<const Vector> arguments, std::size_t row) const;
    Status step(const ScalarFunction& function, State& state, const Value& before,
                std::span<const Vector> arguments, std::size_t row, EvalContext& eval,
                Arena& arena) const;
    Status add_row(State& state, std::span<const Vector> arguments, std::size_t row,
                   EvalContext& eval, Arena& arena) const;
    Status finish(const State& state, EvalContext& eval, Vector& out, std::size_t row) const;
    Value value_of(const State& state) const;

    CatalogPtr catalog_;  // keeps the functions alive
    Status resolved_;
    const ScalarFunction* transition_ = nullptr;
    const ScalarFunction* inverse_ = nullptr;
    const ScalarFunction* final_ = nullptr;
    Value initial_;  // also carries the state's type
    Physical physical_ = Physical::kBytes;
    std::vector<Vector> final_extras_;
};

}  // namespace aerolith
