#pragma once

#include <algorithm>
#include <string_view>

#include "common/bytes.h"

namespace aerolith {

/// Equivalent to left.compare(right), but faster for short keys because it avoids a call to memcmp.
[[gnu::always_inline]] inline int compare_short(std::string_view left, std::string_view right) {
    const std::size_t common = std::min(left.size(), right.size());
    std::size_t at = 0;
    for (; at + 8 <= common; at += 8) {
        const auto one = load_big<std::uint64_t>(left.data() + at);
        const auto other = load_big<std::uint64_t>(right.data() + at);
        if (one != other) return one < other ? -1 : 1;
    }
    for (; at < common; ++at)
        if (left[at] != right[at])
            return static_cast<unsigned char>(left[at]) - static_cast<unsigned char>(right[at]);
    return left.size() == right.size() ? 0 : left.size() < right.size() ? -1 : 1;
}

/// Equivalent to left == right, but faster for strings of up to 16 bytes.
[[gnu::always_inline]] inline bool equal_short(std::string_view left, std::string_view right) {
    const auto ends_agree = [&]<class Word>(Word) __attribute__((always_inline)) {
        return load_little<Word>(left.data()) == load_little<Word>(right.data()) &&
               load_little<Word>(left.end() - sizeof(Word)) ==
                   load_little<Word>(right.end() - sizeof(Word));
    };
    if (left.size() != right.size()) return false;
    if (left.size() > 16) return left == right;
    if (left.size() >= 8) return ends_agree(std::uint64_t());
    if (left.size() >= 4) return ends_agree(std::uint32_t());
    return left.size() >= 2 ? ends_agree(std::uint16_t()) : left.empty() || left[0] == right[0];
}

/// Equivalent to memcpy, but faster for up to 32 bytes, where two overlapping moves cost less than a call.
inline void copy_short(char* to, std::string_view bytes) {
    const char* from = bytes.data();
    const std::size_t size = bytes.size();
    if (size > 32) {
        std::memcpy(to, from, size);
    } else if (size > 16) {
        std::memcpy(to, from, 16);
        std::memcpy(to + size - 16, from + size - 16, 16);
    } else if (size >= 8) {
        std::memcpy(to, from, 8);
        std::memcpy(to + size - 8, from + size - 8, 8);
    } else if (size >= 4) {
        std::memcpy(to, from, 4);
        std::memcpy(to + size - 4, from + size - 4, 4);
    } else {
        for (std::size_t at = 0; at < size; ++at) to[at] = from[at];
    }
}

}  // namespace aerolith
