#pragma once

#include <charconv>
#include <optional>
#include <string_view>

namespace aerolith {

/// Returns the array index that a step of a path spells in decimal, or nullopt if it is not a number of type T.
template <class T>
std::optional<T> path_index(std::string_view step) {
    T index = 0;
    const auto [end, failure] = std::from_chars(step.begin(), step.end(), index);
    if (failure != std::errc() || end != step.end()) return std::nullopt;
    return index;
}

}  // namespace aerolith
