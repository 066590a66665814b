#pragma once

#include <atomic>
#include <cstdint>
#include <string_view>

#include "common/result.h"

namespace aerolith {

/// The optimizations that the setting `aerolith.disabled_fast_paths` can turn off. The setting applies to the whole
/// process and can change at any time, so a disabled cache must still be invalidated. All functions in this file are
/// thread-safe.
enum class FastPath : std::uint8_t {
#define FAST_PATH(enumerator, name) enumerator,
#include "common/tables/fast_paths.def"
#undef FAST_PATH
};

/// The name of each optimization in `aerolith.disabled_fast_paths`, indexed by FastPath.
inline constexpr std::string_view kFastPathNames[] = {
#define FAST_PATH(enumerator, name) name,
#include "common/tables/fast_paths.def"
#undef FAST_PATH
};

/// A bit mask, indexed by FastPath. A set bit means that the optimization is turned off.
inline std::atomic<std::uint32_t> disabled_fast_paths{0};

inline bool is_enabled(FastPath path) {
    return (disabled_fast_paths.load(std::memory_order_relaxed) >> static_cast<int>(path) & 1) == 0;
}

/// Parses a comma-separated list of fast path names, or `all`, into a bit mask indexed by FastPath. Fails with 22023 on
/// an unknown name.
Result<std::uint32_t> parse_fast_paths(std::string_view names);

/// Counts one use of the fast path.
void count_hit(FastPath path);
/// Returns how often `path` has been used (see count_hit()) since the process started.
std::uint64_t hits_of(FastPath path);

}  // namespace aerolith
