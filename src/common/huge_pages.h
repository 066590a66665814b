#pragma once

#include <sys/mman.h>

#include <cstddef>
#include <cstdint>

namespace aerolith {

/// Advises the kernel to back `memory` with huge pages, which reduces page faults and TLB misses. Intended for memory
/// that is about to be filled. Ignores blocks below 8 MB, because jemalloc may reuse their addresses for small
/// allocations, to which the advice would then apply.
inline void prefer_huge_pages(const void* memory, std::size_t bytes) {
    constexpr std::uintptr_t kPage = 2u << 20, kMin = 8u << 20;
    if (bytes < kMin) return;
    const auto begin = reinterpret_cast<std::uintptr_t>(memory);
    const std::uintptr_t first = (begin + kPage - 1) / kPage * kPage,
                         end = (begin + bytes) / kPage * kPage;
    madvise(reinterpret_cast<void*>(first), end - first, MADV_HUGEPAGE);
}

}  // namespace aerolith
