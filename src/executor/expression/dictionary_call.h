#pragma once

#include <optional>

#include "functions/function.h"

namespace aerolith {

/// Evaluates a function whose arguments are one dictionary-encoded vector and constants. The function is called once
/// per dictionary entry, and the result is a dictionary vector with the same codes.
class DictionaryCall {
  public:
    /// Returns the result, or nullopt if the caller must evaluate the function per row.
    /// REQUIRES: `function` is built in and not volatile.
    std::optional<Vector> values(const ScalarFunction& function, EvalContext& context,
                                 std::span<const Vector> arguments, std::size_t count, Type result);

  private:
    std::vector<Vector> arguments_;  // the constants, and the dictionary's entries
    std::size_t rows_ = 0;  // rows seen with these arguments
    bool is_tried_ = false;
    std::optional<Vector> values_;
};

}  // namespace aerolith
