#pragma once

#include <optional>

#include "types/type_parts.h"

namespace aerolith::fts {

inline constexpr std::size_t kLongestLexeme = 2046;

/// Reads the text of a tsvector or tsquery from its front.
struct TextReader {
    TextReader(std::string_view type_name, std::string_view text)
        : type(type_name), whole(text), rest(text) {}

    bool take(char c) { return rest.starts_with(c) && (rest.remove_prefix(1), true); }
    /// Whether something follows.
    bool skip_spaces();
    /// Too large ones come as INT32_MAX.
    std::optional<int> number();
    /// 3 for A to 0 for D.
    std::optional<int> weight();
    /// In quotes, or up to a space or one of `ends`.
    Result<std::string> lexeme(std::string_view ends);
    Error failure(std::string_view what = "syntax error") const;

    std::string_view type, whole, rest;
};

void print_lexeme(std::string_view lexeme, std::string& out);

/// Reads the binary forms, which are also what is stored.
struct WireReader {
    template <class T>
    Result<T> number() {
        if (rest.size() < sizeof(T)) return truncated_binary();
        return load_big<T>(std::exchange(rest, rest.substr(sizeof(T))).data());
    }
    Result<std::string_view> lexeme();

    std::string_view rest;
};

}  // namespace aerolith::fts
