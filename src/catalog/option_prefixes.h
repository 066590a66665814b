#pragma once

#include <string>
#include <string_view>
#include <vector>

// The "name=value" options of a table or index include those of its parts, as "prefix.name=value".
namespace aerolith {

/// The prefix of the options that PostgreSQL keeps with the TOAST table.
inline constexpr std::string_view kToastPrefix = "toast.";

/// Returns the prefix of the operator class options of the index column at `position`, which counts from 0.
inline std::string class_option_prefix(std::size_t position) {
    return std::to_string(position + 1) + ".";
}

/// Returns the options that have `prefix`, without it. An empty prefix selects the options of the relation itself.
inline std::vector<std::string> options_with_prefix(const std::vector<std::string>& options,
                                                    std::string_view prefix) {
    std::vector<std::string> found;
    for (const std::string& option : options)
        if (option.starts_with(prefix) && option.find('.', prefix.size()) > option.find('='))
            found.push_back(option.substr(prefix.size()));
    return found;
}

}  // namespace aerolith
