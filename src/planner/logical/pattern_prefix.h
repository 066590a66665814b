#pragma once

#include <string>

#include "planner/logical/expr.h"

namespace aerolith {

/// Returns the bytes with which a text must begin to meet the condition, if that is LIKE, `~`, `^@`
/// or starts_with() with a constant pattern. Returns an empty string otherwise.
std::string pattern_prefix(const Expr& condition);

}  // namespace aerolith
