#pragma once

#include <string_view>

#include "common/bytes.h"

namespace aerolith {

/// Decodes `bytes` as a big-endian integer, so that strings of equal length sort like their numbers.
/// REQUIRES: bytes.size() <= 8.
inline std::uint64_t number_of_bytes(std::string_view bytes) {
    if (bytes.size() == 8) return load_big<std::uint64_t>(bytes.data());
    std::uint64_t number = 0;
    for (char byte : bytes) number = number << 8 | static_cast<unsigned char>(byte);
    return number;
}

}  // namespace aerolith
