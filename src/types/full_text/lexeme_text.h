#pragma once

#include <optional>

#include "types/type_parts.h"

namespace aerolith::fts {

inline constexpr std::size_t kMaxLexemeBytes = 2046;

/// A scanner for the text format of tsvector and tsquery. `rest` is the unread input.
struct TextReader {
    TextReader(std::string_view type_name, std::string_view text)
        : type(type_name), whole(text), rest(text) {}

    bool take(char c) { return rest.starts_with(c) && (rest.remove_prefix(1), true); }
    /// Skips whitespace. Returns true if any input remains.
    bool skip_spaces();
    /// Reads an unsigned integer, clamped to INT32_MAX. Returns nullopt if the next character is not a digit.
    std::optional<int> number();
    /// Reads a weight letter and returns 3 (A) to 0 (D), or nullopt if there is none.
    std::optional<int> weight();
    /// Reads a lexeme, either quoted or ending before whitespace, a colon or a character in `ends`.
    Result<std::string> lexeme(std::string_view ends);
    Error failure(std::string_view what = "syntax error") const;

    std::string_view type, whole, rest;
};

void print_lexeme(std::string_view lexeme, std::string& out);

/// A scanner for the binary wire format of tsvector and tsquery, which is also their storage format.
struct WireReader {
    template <class T>
    Result<T> number() {
        return take_wire_number<T>(rest);
    }
    Result<std::string_view> lexeme();

    std::string_view rest;
};

}  // namespace aerolith::fts
