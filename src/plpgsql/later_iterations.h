#pragma once

#include "common/scoped_value.h"
#include "executor/operators/later_runs.h"
#include "plpgsql/program.h"

namespace aerolith::plpgsql {

/// While it exists, the statements of a loop's body know the values of the loop's variables in later iterations, and can
/// batch their requests. See docs/internals/batched-reads.md.
class LaterIterations {
  public:
    LaterIterations(Activation& function, const Steps& body)
        : function_(function),
          body_(body),
          outer_(function.later, nullptr),
          is_wanted_(function.sql.batches_statements()) {}

    /// Begins an iteration. If it returns true, the caller must call expect().
    bool needs_more() { return is_wanted_ && (!runs_ || ++runs_->current == runs_->count); }
    /// Declares that `count` iterations remain, of which the current one has the number 0 for `assign`.
    void expect(std::size_t count, decltype(LaterRuns::assign) assign);
    /// Stores `value` in `values` as the target of this column would. Does nothing if that needs more than a conversion
    /// between integers.
    void assign(const Places& targets, std::size_t column, Value value,
                std::vector<Value>& values) const;

  private:
    Activation& function_;
    const Steps& body_;
    std::unique_ptr<LaterRuns> runs_;
    const ScopedValue<LaterRuns*> outer_;
    const bool is_wanted_;
};

}  // namespace aerolith::plpgsql
