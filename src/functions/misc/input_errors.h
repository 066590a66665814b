#pragma once

#include <optional>

#include "functions/eval_context.h"

// Separates invalid input from other failures, for pg_input_is_valid() and COPY ... ON_ERROR.
namespace aerolith {

/// Returns true if an error of a type's input function blames the text, unlike a cancellation or a missing privilege.
bool is_invalid_input(const Error& error);

/// Returns the error for a domain constraint that `value` or one of its elements or fields violates, or nullopt. Fails
/// if a constraint cannot be evaluated.
Result<std::optional<Error>> domain_violation(const Value& value, EvalContext& context);

}  // namespace aerolith
