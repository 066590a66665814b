#pragma once

#include <algorithm>
#include <string_view>
#include <vector>

namespace aerolith {

/// Splits the value of a setting at commas. Removes the spaces around each name and drops empty names.
inline std::vector<std::string_view> split_names(std::string_view list) {
    std::vector<std::string_view> names;
    while (!list.empty()) {
        std::string_view name = list.substr(0, list.find(','));
        list.remove_prefix(std::min(list.size(), name.size() + 1));
        while (name.starts_with(' ')) name.remove_prefix(1);
        while (name.ends_with(' ')) name.remove_suffix(1);
        if (!name.empty()) names.push_back(name);
    }
    return names;
}

}  // namespace aerolith
