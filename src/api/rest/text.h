#pragma once

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/uri_text.h"

namespace aerolith::api::rest {

/// Returns `text` without leading and trailing `characters`.
inline std::string_view trimmed(std::string_view text, std::string_view characters = " \t") {
    text.remove_prefix(std::min(text.size(), text.find_first_not_of(characters)));
    return text.substr(0, text.find_last_not_of(characters) + 1);
}

/// Returns `text` with its ASCII letters in lower case.
inline std::string lowered(std::string_view text) {
    std::string result(text);
    for (char& c : result)
        if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    return result;
}

/// Returns the trimmed strings before and after the first `separator`.
inline std::pair<std::string_view, std::string_view> split_once(std::string_view text,
                                                                char separator) {
    const std::size_t at = text.find(separator);
    return {trimmed(text.substr(0, at)), at == text.npos ? "" : trimmed(text.substr(at + 1))};
}

/// Splits a header value at each `separator` outside double quotes. Trims the items and omits empty ones.
inline std::vector<std::string_view> split_list(std::string_view text, char separator) {
    std::vector<std::string_view> items;
    bool is_quoted = false;
    for (std::size_t start = 0, at = 0; at <= text.size(); ++at) {
        if (at < text.size() && text[at] == '"') is_quoted = !is_quoted;
        if (at < text.size() && (is_quoted || text[at] != separator)) continue;
        if (const auto item = trimmed(text.substr(start, at - start)); !item.empty())
            items.push_back(item);
        start = at + 1;
    }
    return items;
}

/// Returns the number that is all of `text`, or nullopt.
template <class Number = std::int64_t>
std::optional<Number> to_number(std::string_view text) {
    Number value{};
    const auto [end, failure] = std::from_chars(text.begin(), text.end(), value);
    return failure == std::errc() && end == text.end() ? std::optional(value) : std::nullopt;
}

}  // namespace aerolith::api::rest
