#pragma once

#include <string_view>

#include "functions/json/path/item.h"

namespace aerolith {

class PathEvaluator;
enum class PathOutcome : std::uint8_t;
struct PathStep;

/// A jsonpath item method, such as .abs() or .size().
struct PathMethod {
    std::string_view name;
    /// If true, lax mode applies the method to each element of an array instead of to the array.
    bool unwraps;
    PathOutcome (*apply)(PathEvaluator& path, const PathStep& step, const PathItem& item,
                         PathSequence* found);
};

/// Returns the method called `name`.
/// REQUIRES: the method exists, which holds for every name that the jsonpath parser accepts.
const PathMethod& path_method(std::string_view name);

}  // namespace aerolith
