#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/result.h"
#include "types/text/text.h"
#include "types/text/utf8.h"

namespace aerolith {

// These append `text` with its case converted, using Unicode's simple (one-to-one) case mappings.
void lower_text(std::string_view text, std::string& out);
void casefold_text(std::string_view text, std::string& out);
void upper_text(std::string_view text, std::string& out);
void initcap_text(std::string_view text, std::string& out);

/// Returns true if `text` matches the LIKE `pattern`. `escape` is one character, or empty for none. Fails with 22025 if
/// the pattern ends with the escape character.
Result<bool> matches_like(std::string_view text, std::string_view pattern, std::string_view escape);

/// Appends `name` as a SQL identifier. Quotes it if it is not a plain lower-case identifier, if it is a keyword that
/// needs quoting, or if `always` is true.
void quote_identifier(std::string_view name, std::string& out, bool always = false);
std::string quoted_name(std::string_view name, bool always = false);
/// Appends `text` as a SQL string literal, using the E'...' form if it contains a backslash.
void quote_literal(std::string_view text, std::string& out);

/// Returns the offset of the first occurrence of `part` at or after `from`, or npos. Takes time linear in the length of
/// `text` and checks for cancellation periodically.
std::size_t find_part(std::string_view text, std::string_view part, std::size_t from = 0);

/// Calls `visit` with each field of `text`, as string_to_array() splits it. Without a delimiter, each character is a
/// field.
template <class Visit>
void each_field(std::string_view text, std::optional<std::string_view> delimiter, Visit visit) {
    if (text.empty()) return;
    if (!delimiter) {
        for (std::size_t at = 0; at < text.size(); at += utf8_length(text[at]))
            visit(text.substr(at, utf8_length(text[at])));
        return;
    }
    if (delimiter->empty()) return visit(text);
    for (std::size_t at = 0;;) {
        const std::size_t end = find_part(text, *delimiter, at);
        visit(text.substr(at, end - at));
        if (end == text.npos) return;
        at = end + delimiter->size();
    }
}

/// Implements hashtextextended(). With seed 0, the low 32 bits are those of hashtext().
std::int64_t hash_text_extended(std::string_view text, std::int64_t seed);

}  // namespace aerolith
