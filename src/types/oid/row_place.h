#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/bytes.h"

namespace aerolith {

// The two storage formats of a tid. Both sort bytewise:
// - standard: block (u32 big endian, below FFFFFFFF), line (u16 big endian)
// - extended (is_extended_tid()): FF FF FF FF, then any bytes that identify the row
// An extended tid is printed with block 4294967295 and a line number made of the digit 1 followed by three decimal
// digits for each byte.

inline constexpr std::uint64_t kFirstExtendedTid = 0xFFFFFFFFull << 16;
inline constexpr std::string_view kExtendedTidPrefix = "\xFF\xFF\xFF\xFF";

inline void append_standard_tid(std::uint64_t place, std::string& out) {
    append_big(out, static_cast<std::uint32_t>(place >> 16));
    append_big(out, static_cast<std::uint16_t>(place));
}
inline void append_extended_tid(std::string_view bytes, std::string& out) {
    out.append(kExtendedTidPrefix).append(bytes);
}
inline bool is_extended_tid(std::string_view place) {
    return place.starts_with(kExtendedTidPrefix);
}
inline std::uint64_t standard_tid_value(std::string_view place) {
    return std::uint64_t{load_big<std::uint32_t>(place.data())} << 16 |
           load_big<std::uint16_t>(place.data() + 4);
}
inline std::string_view extended_tid_bytes(std::string_view place) {
    return place.substr(kExtendedTidPrefix.size());
}

}  // namespace aerolith
