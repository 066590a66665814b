#pragma once

#include <span>
#include <string_view>

#include "common/result.h"
#include "planner/logical/expr.h"

namespace aerolith {

/// Counts the set-returning function calls in the query being bound. A construct that forbids them copies this object
/// before binding its operands and compares afterwards.
class SetCalls {
  public:
    void note(int location) {
        ++count_;
        last_ = location;
    }
    bool any_since(const SetCalls& before) const { return count_ > before.count_; }
    int last_location() const { return last_; }

    /// Fails with 0A000, naming `construct`, if a set-returning function was bound since the copy `before` was taken.
    Status reject_calls_since(const SetCalls& before, std::string_view construct) const;
    /// Fails with 42804 if a set-returning function was bound in a boolean argument of `construct` since the copy
    /// `before` was taken.
    Status reject_boolean_calls_since(const SetCalls& before, std::string_view construct) const;

  private:
    std::size_t count_ = 0;
    int last_ = -1;
};

/// Fails with 0A000 if `arguments` contain a set-returning function call. `callee` is "aggregate" or "window", for the
/// message.
Status reject_set_calls_in(std::span<const ExprPtr> arguments, std::string_view callee);
/// Returns the error (42804) for a set-returning function in the row comparison at `location`.
Error set_in_row_comparison(int location);

}  // namespace aerolith
