#pragma once

#include "common/result.h"
#include "functions/regex/pattern_reader.h"
#include "functions/regex/syntax.h"

namespace aerolith {

/// Parses a bracket expression whose opening [ has been consumed, and returns its characters. Fails with 2201B.
Result<CharacterSet> read_bracket(PatternReader& reader, const RegexOptions& options);

}  // namespace aerolith
