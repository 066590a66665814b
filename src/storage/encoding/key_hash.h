#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

namespace aerolith {

/// Hashes keys for Boost's flat hash tables, which choose a bucket of 15 entries by the high bits. Keys that differ only
/// in their last three bits share a bucket, so a run of ascending keys visits fewer buckets.
struct KeyHash {
    using is_avalanching = void;

    std::size_t operator()(std::string_view key) const {
        if (key.empty()) return 0;
        const auto last = static_cast<std::uint8_t>(key.back());
        key.remove_suffix(1);
        return std::hash<std::string_view>()(key) + (last >> 3) * 0x9E3779B97F4A7C15 + (last & 7);
    }
};

}  // namespace aerolith
