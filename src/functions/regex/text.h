#pragma once

#include <concepts>
#include <optional>
#include <string_view>

#include "types/text/utf8.h"

namespace aerolith {

/// A text to be searched, possibly many times. Caches the properties of the whole text that matchers need. Does not own
/// the bytes. Not thread-safe.
class RegexText {
  public:
    template <std::convertible_to<std::string_view> Text>
    RegexText(const Text& text) : text_(text) {}

    std::string_view get() const { return text_; }
    bool has_only_ascii() const {
        if (!ascii_) ascii_ = is_ascii(text_);
        return *ascii_;
    }
    /// Counts a search and returns true on every 16th, when the caller should check for query cancellation.
    bool should_check_interrupts() const { return ++searches_ % 16 == 0; }

  private:
    std::string_view text_;
    mutable std::optional<bool> ascii_;
    mutable std::size_t searches_ = 0;
};

}  // namespace aerolith
