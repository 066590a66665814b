#pragma once

#include <string_view>

#include "common/result.h"
#include "functions/regex/syntax.h"

namespace aerolith {

/// Parses an advanced, extended, basic or literal regular expression as PostgreSQL does. Fails with 2201B and
/// PostgreSQL's message if the pattern is invalid.
Result<RegexSyntax> parse_regex(std::string_view pattern, RegexOptions options);

/// Returns the 2201B error "invalid regular expression: <why>".
Error invalid_regex(std::string_view why);

}  // namespace aerolith
