#pragma once

#include <sys/mman.h>

#include <cstddef>
#include <cstdint>

namespace aerolith {

/// For memory that is about to be filled: it takes fewer faults, and reads all over it miss the TLB
/// less. Only for blocks so large that jemalloc keeps their addresses for other large ones.
inline void prefer_huge_pages(const void* memory, std::size_t bytes) {
    constexpr std::uintptr_t kPage = 2u << 20, kLeast = 8u << 20;
    if (bytes < kLeast) return;
    const auto begin = reinterpret_cast<std::uintptr_t>(memory);
    const std::uintptr_t first = (begin + kPage - 1) / kPage * kPage,
                         end = (begin + bytes) / kPage * kPage;
    madvise(reinterpret_cast<void*>(first), end - first, MADV_HUGEPAGE);
}

}  // namespace aerolith
