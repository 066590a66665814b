#pragma once

#include "common/result.h"
#include "functions/regex/character_set.h"
#include "functions/regex/pattern_reader.h"

namespace aerolith {

/// A backslash escape of an advanced regular expression (ARE).
struct RegexEscape {
    enum class Kind : std::uint8_t { kCharacter, kClass, kReference, kEdge } kind;
    char32_t value = 0;  // the character, the group number, or the letter of the assertion
    CharacterSet characters;  // for kClass
};

/// Parses an escape whose backslash has been consumed. `groups` is the number of capture groups opened so far: a
/// multi-digit escape is a back reference only if that group exists, and is octal otherwise. Fails with 2201B.
Result<RegexEscape> read_escape(PatternReader& reader, int groups);

}  // namespace aerolith
