#pragma once

#include <algorithm>
#include <string_view>

#include "common/bytes.h"

namespace aerolith {

/// As left.compare(right), for keys of some bytes: a call of memcmp costs more.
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

/// As memcpy, where most are a few bytes: the call costs more than two moves that overlap.
inline void copy_short(char* to, std::string_view bytes) {
    const char* from = bytes.data();
    const std::size_t size = bytes.size();
    if (size > 16) {
        std::memcpy(to, from, size);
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
