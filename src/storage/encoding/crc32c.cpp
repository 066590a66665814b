#include "storage/encoding/crc32c.h"

#include <isa-l/crc.h>

#include <algorithm>

namespace aerolith {

std::uint32_t crc32c(std::uint32_t seed, std::string_view bytes) {
    constexpr std::size_t kMaxAtOnce = 1u << 30;
    std::uint32_t crc = ~seed;
    while (!bytes.empty()) {
        const std::size_t size = std::min(bytes.size(), kMaxAtOnce);
        crc = crc32_iscsi(reinterpret_cast<unsigned char*>(const_cast<char*>(bytes.data())),
                          static_cast<int>(size), crc);
        bytes.remove_prefix(size);
    }
    return ~crc;
}

}  // namespace aerolith
