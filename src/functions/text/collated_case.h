#pragma once

#include <string>
#include <string_view>

#include "common/result.h"
#include "types/text/collation.h"

namespace aerolith {

enum class LetterCase : std::uint8_t { kLower, kUpper, kInitials, kFolded };

/// Appends the text with the case of its letters changed as the collation specifies: by the full
/// mappings of its ICU locale, or for ASCII letters only. Fails with 54000 for the initials of a word of several
/// megabytes. Thread-safe.
Status append_in_case(LetterCase wanted, const Collation& collation, std::string_view text,
                      std::string& out);

/// Returns true if lower() and upper() must use append_in_case() under the collation. Other collations use Unicode's
/// simple case mappings, as the default collation does.
inline bool has_own_case_mapping(const Collation& collation) {
    return collation.case_mapping != CaseMapping::kSimple;
}

/// Returns whether the language has its own rules for the letter I: Azerbaijani, Lithuanian, Turkish.
inline bool has_special_letter_i(const Collation& collation) {
    const std::string_view language =
        std::string_view(collation.locale).substr(0, collation.locale.find('-'));
    return language == "az" || language == "lt" || language == "tr";
}

}  // namespace aerolith
