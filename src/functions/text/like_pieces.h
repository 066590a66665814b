#pragma once

#include <optional>
#include <string_view>
#include <vector>

namespace aerolith {

/// A pattern of LIKE whose only wildcards are %, as the texts between them. The pattern outlives it.
class LikePieces {
  public:
    /// Nothing: it has no %, or _ or an escape.
    static std::optional<LikePieces> of(std::string_view pattern);
    bool matches(std::string_view text) const;

  private:
    std::string_view first_, last_;
    std::vector<std::string_view> between_;
};

}  // namespace aerolith
