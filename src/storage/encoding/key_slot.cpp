#include "storage/encoding/key_slot.h"

namespace aerolith {

std::uint16_t key_slot(std::string_view columns) {
    std::uint64_t hash = 0xCBF29CE484222325;
    for (char byte : columns) {
        hash ^= static_cast<std::uint8_t>(byte);
        hash *= 0x100000001B3;
    }
    hash ^= hash >> 33;
    hash *= 0xFF51AFD7ED558CCD;
    hash ^= hash >> 33;
    hash *= 0xC4CEB9FE1A85EC53;
    hash ^= hash >> 33;
    return static_cast<std::uint16_t>(hash >> 48);
}

}  // namespace aerolith
