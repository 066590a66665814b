#pragma once

#include "common/result.h"
#include "functions/regex/pattern_reader.h"
#include "functions/regex/syntax.h"

namespace aerolith {

/// Consumes a leading director (***: or ***=) and embedded options such as (?in), if present, and applies them to
/// `options`. Fails with 2201B.
Status read_options(PatternReader& reader, RegexOptions& options);

/// Applies an option letter, from a pattern or from a function's flags argument. Returns false if the letter is
/// unknown.
bool apply_option(char32_t letter, RegexOptions& options);

}  // namespace aerolith
