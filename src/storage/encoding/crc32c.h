#pragma once

#include <cstdint>
#include <string_view>

namespace aerolith {

/// Returns the CRC-32C of `bytes`. `seed` is the CRC of the preceding bytes, or 0.
std::uint32_t crc32c(std::uint32_t seed, std::string_view bytes);

}  // namespace aerolith
