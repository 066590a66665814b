#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace aerolith {

/// Appends `number` in LEB128 encoding: seven bits per byte, least significant first.
inline void append_varint(std::string& out, std::uint64_t number) {
    for (; number >= 0x80; number >>= 7) out += static_cast<char>(number | 0x80);
    out += static_cast<char>(number);
}

/// Decodes and removes a varint from the front of `in`. Returns false if it is truncated or too long.
[[gnu::always_inline]] inline bool take_varint(std::string_view& in, std::uint64_t& number) {
    number = 0;
    for (int shift = 0; shift < 64 && !in.empty(); shift += 7) {
        const auto byte = static_cast<unsigned char>(in.front());
        in.remove_prefix(1);
        number |= std::uint64_t{byte & 0x7Fu} << shift;
        if (byte < 0x80) return true;
    }
    return false;
}

/// Appends `bytes`, prefixed with their length as a varint.
inline void append_sized(std::string& out, std::string_view bytes) {
    append_varint(out, bytes.size());
    out += bytes;
}

/// Removes a string written by append_sized() from the front of `in`. Returns false if it is truncated.
inline bool take_sized(std::string_view& in, std::string_view& bytes) {
    std::uint64_t size = 0;
    if (!take_varint(in, size) || size > in.size()) return false;
    bytes = in.substr(0, size);
    in.remove_prefix(size);
    return true;
}

}  // namespace aerolith
