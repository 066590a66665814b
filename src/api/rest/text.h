#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "common/number_spelling.h"
#include "common/uri_text.h"
#include "types/type_parts.h"

namespace aerolith::api::rest {

/// Returns `text` without leading and trailing `characters`.
inline std::string_view trimmed(std::string_view text, std::string_view characters = " \t") {
    text.remove_prefix(std::min(text.size(), text.find_first_not_of(characters)));
    return text.substr(0, text.find_last_not_of(characters) + 1);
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

}  // namespace aerolith::api::rest
