#pragma once

#include "planner/logical/expr.h"

namespace aerolith {

struct FormatSettings;

/// Returns the result of a kInOut or kTypmod node for the value of its child, or the cast's error.
Result<Value> cast_value(const Expr& cast, const Value& value, const FormatSettings& format);

/// Returns whether the node is a kInOut or kTypmod cast of a constant that always has the same result.
bool is_constant_cast(const Expr& node);

}  // namespace aerolith
