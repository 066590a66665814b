#pragma once

#include <string>

#include "catalog/descriptors.h"
#include "functions/eval_context.h"
#include "types/vector.h"

namespace aerolith {

/// Name of the table's schema, for an error's schema field.
std::string schema_of(const RelationDescriptor& table, EvalContext& eval);
/// One of a column's values as an error shows it.
std::string value_text(const Vector& column, std::size_t row, const FormatSettings& settings);

}  // namespace aerolith
