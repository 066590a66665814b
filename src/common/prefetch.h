#pragma once

namespace aerolith {

/// Prefetches the cache line at `address`. The empty asm statement keeps GCC from removing a function that only calls
/// the builtin (findings/gcc-drops-prefetch-loops.sh).
inline void prefetch_memory(const void* address) {
    __builtin_prefetch(address);
    asm volatile("");
}

}  // namespace aerolith
