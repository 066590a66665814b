#pragma once

#include "functions/eval_context.h"
#include "types/vector.h"

namespace aerolith {

/// Converts `text`, the output of a SQL/JSON constructor, to the type of `out` (the RETURNING type) and stores it in
/// `row`.
Status return_json(std::string_view text, EvalContext& context, Vector& out, std::size_t row);

/// Returns the 22030 error for a duplicate object key. The message includes `key` unless `type` is jsonb.
Error duplicate_json_key(std::string_view key, Oid type);

}  // namespace aerolith
