#pragma once

#include <string>

#include "planner/logical/expr.h"

namespace aerolith {

/// Returns the prefix that a string must have to satisfy `condition`, if that is LIKE, `~`, `^@` or starts_with() with
/// a constant pattern. Returns an empty string otherwise.
std::string pattern_prefix(const Expr& condition);

}  // namespace aerolith
