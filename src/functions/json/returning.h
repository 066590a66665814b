#pragma once

#include "functions/eval_context.h"
#include "types/vector.h"

namespace aerolith {

/// Sets a JSON text that a constructor has made as a value of the vector's type.
Status return_json(std::string_view text, EvalContext& context, Vector& out, std::size_t row);

/// Of an object that was to become a value of `type`.
Error duplicate_json_key(std::string_view key, Oid type);

}  // namespace aerolith
