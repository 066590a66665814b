#pragma once

#include <optional>

#include "functions/function.h"

namespace aerolith {

/// The calls of a function of which one argument is a slice of a dictionary and the others are
/// constant: it is called once for each entry, and its values are a dictionary with the same codes.
class DictionaryCall {
  public:
    /// Nothing: it has to be called for the rows. REQUIRES: it is built in and not volatile.
    std::optional<Vector> values(const ScalarFunction& function, EvalContext& context,
                                 std::span<const Vector> arguments, std::size_t count, Type result);

  private:
    std::vector<Vector> arguments_;  // the constants, and the dictionary's entries
    std::size_t rows_ = 0;           // that have come with these
    bool is_tried_ = false;
    std::optional<Vector> values_;
};

}  // namespace aerolith
