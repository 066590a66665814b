#pragma once

#include <optional>
#include <string_view>
#include <vector>

namespace aerolith {

/// A fast matcher for LIKE patterns whose only wildcard is %. It stores views of the literal substrings between the
/// wildcards, so the pattern must outlive it.
class LikePieces {
  public:
    /// Returns nullopt if `pattern` has no %, contains _ or a backslash, or is longer than 4096 bytes.
    static std::optional<LikePieces> of(std::string_view pattern);
    bool matches(std::string_view text) const;

  private:
    std::string_view first_, last_;
    std::vector<std::string_view> between_;
};

}  // namespace aerolith
