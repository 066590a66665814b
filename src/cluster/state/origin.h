#pragma once

#include <compare>
#include <cstdint>

namespace aerolith {

/// Identifies the request behind a log entry: the requesting node and a request number that it never reuses.
struct Origin {
    std::uint64_t node = 0;
    std::uint64_t number = 0;
    auto operator<=>(const Origin&) const = default;
};

/// The log index at which the entry for a request was applied.
struct AppliedOrigin {
    Origin origin;
    std::uint64_t index = 0;
};

}  // namespace aerolith
