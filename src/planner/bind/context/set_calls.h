#pragma once

#include <span>
#include <string_view>

#include "common/result.h"
#include "planner/logical/expr.h"

namespace aerolith {

/// Counts the calls of set-returning functions in the query that is being bound. A construct in
/// which none may stand takes a copy before it binds its operands.
class SetCalls {
  public:
    void note(int location) {
        ++count_;
        last_ = location;
    }
    bool any_since(const SetCalls& before) const { return count_ > before.count_; }
    int last_location() const { return last_; }

    /// Those bound since `before` stand where none may.
    Status refuse_since(const SetCalls& before, std::string_view construct) const;
    /// The same where a boolean is wanted.
    Status refuse_truths_since(const SetCalls& before, std::string_view construct) const;

  private:
    std::size_t count_ = 0;
    int last_ = -1;
};

/// `callee`: "aggregate" or "window".
Status refuse_set_calls_in(std::span<const ExprPtr> arguments, std::string_view callee);
/// 42804: one of the rows compared at `location` has a call in it that returns a set.
Error set_in_row_comparison(int location);

}  // namespace aerolith
