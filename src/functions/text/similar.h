#pragma once

#include <optional>

#include "common/result.h"

namespace aerolith {

/// Translates a SIMILAR TO pattern into an advanced regular expression (ARE) and appends it to `out`. Escaped double
/// quotes divide the pattern into up to three sections; the second becomes the capture group that SUBSTRING returns.
Status translate_similar(std::string_view pattern, std::optional<char32_t> escape,
                         std::string& out);

/// Calls translate_similar() with a backslash as the escape character.
Status similar_to_escape(std::string_view pattern, std::string& out);
/// Calls translate_similar() with the given escape character, or with none if `escape` is empty. Fails with 22025 if
/// `escape` is longer than one character.
Status similar_to_escape_by(std::string_view pattern, std::string_view escape, std::string& out);

}  // namespace aerolith
