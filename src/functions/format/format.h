#pragma once

#include <span>
#include <string_view>

namespace aerolith {

/// Returns the capitalized English month names, starting with January.
std::span<const std::string_view> month_names();
/// Returns the capitalized English day names, starting with Sunday.
std::span<const std::string_view> day_names();
std::span<const std::string_view> roman_months();
/// Returns the English ordinal suffix ("st", "nd", "rd" or "th") for a non-empty string of digits.
std::string_view ordinal_suffix(std::string_view digits, bool upper);

}  // namespace aerolith
