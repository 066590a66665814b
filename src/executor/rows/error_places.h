#pragma once

#include <string>

#include "catalog/descriptors.h"
#include "functions/eval_context.h"
#include "types/vector.h"

namespace aerolith {

/// Returns the name of the table's schema for an error's schema field, or an empty string if it cannot be found.
std::string schema_of(const RelationDescriptor& table, EvalContext& eval);
/// Returns a value formatted for an error message. NULL is "null".
std::string value_text(const Vector& column, std::size_t row, const FormatSettings& settings);

}  // namespace aerolith
