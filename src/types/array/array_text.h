#pragma once

#include "types/array/array.h"

namespace aerolith {

/// Parses an array literal like PostgreSQL's array_in(), including optional bounds as in "[0:1]={1,2}", and appends the
/// array to `bytes`. Fails with 22P02 if the literal is malformed.
Status parse_array(std::string_view text, Oid element, std::int32_t typmod,
                   const FormatSettings& settings, std::string& bytes);
/// Parses an int2vector or oidvector (numbers separated by spaces) and appends it to `bytes` as an array with lower
/// bound 0.
Status parse_number_vector(std::string_view text, Oid element, std::string_view type_name,
                           const FormatSettings& settings, std::string& bytes);

}  // namespace aerolith
