#pragma once

#include <cstddef>

#include "common/stop_point.h"

namespace aerolith {

/// Makes a loop over a long value cancellable. The loop passes the byte offsets at which each iteration begins and
/// ends, and this function calls stop_point() whenever they cross a 64 kB boundary.
inline void stop_point_for_bytes(std::size_t begin, std::size_t end) {
    if ((begin ^ end) >> 16) [[unlikely]]
        stop_point();
}

}  // namespace aerolith
