#pragma once

#include "planner/logical/expr.h"

namespace aerolith {

struct FormatSettings;

/// Applies `cast`, a cast through text (kInOut) or to a type modifier (kTypmod), to `value`. Fails with the cast's
/// error.
Result<Value> cast_value(const Expr& cast, const Value& value, const FormatSettings& format);

/// Returns whether `node` casts a constant through text (kInOut) or to a type modifier (kTypmod), and always has the
/// same result.
bool is_constant_cast(const Expr& node);

}  // namespace aerolith
