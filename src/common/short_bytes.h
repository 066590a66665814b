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

}  // namespace aerolith
