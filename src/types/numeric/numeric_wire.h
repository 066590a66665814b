#pragma once

#include "types/numeric/numeric.h"

namespace aerolith {

/// Parses PostgreSQL's binary format of numeric: digit count, weight, sign and scale (16 bits each), followed by the
/// base-10000 digits.
Result<Numeric> receive_numeric(std::string_view wire);
void send_numeric(const Numeric& value, std::string& out);

}  // namespace aerolith
