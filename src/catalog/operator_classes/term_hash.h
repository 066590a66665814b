#pragma once

#include <cstdint>
#include <string_view>

#define XXH_INLINE_ALL
#include <xxhash.h>

namespace aerolith {

/// Hashes bytes for an index term (XXH3). The result is stored on disk, so never change this function.
inline std::uint64_t term_hash(std::string_view bytes, std::uint64_t seed) {
    return XXH3_64bits_withSeed(bytes.data(), bytes.size(), seed);
}

}  // namespace aerolith
