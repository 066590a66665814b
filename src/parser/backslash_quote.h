#pragma once

#include <string_view>

#include "common/result.h"

namespace aerolith {

/// Returns false if `text` is certain to pass reject_backslash_quotes(). Much faster than that function.
inline bool may_have_backslash_quote(std::string_view text) {
    return text.find("\\'") != std::string_view::npos;
}

/// Fails with 22P06 if a string literal in the SQL `text` escapes a quote with a backslash. `escapes` is true if
/// standard_conforming_strings is off.
Status reject_backslash_quotes(std::string_view text, bool escapes);

}  // namespace aerolith
