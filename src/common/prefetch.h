#pragma once

namespace aerolith {

/// Asks the processor for the cache line. The builtin alone is dropped together with a function that
/// does nothing else (findings/gcc-drops-prefetch-loops.sh).
inline void prefetch_memory(const void* address) {
    __builtin_prefetch(address);
    asm volatile("");
}

}  // namespace aerolith
