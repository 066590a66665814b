#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "types/type.h"

namespace aerolith {

/// These compute the information_schema columns of the same names for `type`. They return nullopt if the column does
/// not apply to the type.
std::optional<std::int32_t> character_maximum_length(const Type& type);
std::optional<std::int32_t> character_octet_length(const Type& type);
std::optional<std::int32_t> numeric_precision(const Type& type);
std::optional<std::int32_t> numeric_precision_radix(const Type& type);
std::optional<std::int32_t> numeric_scale(const Type& type);
std::optional<std::int32_t> datetime_precision(const Type& type);
/// Returns the field restriction of an interval type, such as "DAY TO SECOND(2)". Returns an empty string for an
/// unrestricted interval or another type.
std::string interval_fields(const Type& type);

}  // namespace aerolith
