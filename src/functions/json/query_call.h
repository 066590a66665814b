#pragma once

#include <functional>

#include "functions/function.h"

namespace aerolith {

/// Computes the DEFAULT expression that is argument number `argument` of the call, for one row.
using JsonDefault = std::function<Result<Value>(std::size_t argument, std::size_t row)>;

/// Evaluates JSON_VALUE or JSON_QUERY like the kernel of `function`, except that `arguments` lacks the DEFAULT
/// expressions. Calls `compute_default` for each row that needs one.
Status call_json_query(Oid function, EvalContext& context, std::span<const Vector> arguments,
                       const JsonDefault& compute_default, std::size_t count, Vector& out);

}  // namespace aerolith
