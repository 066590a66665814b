#pragma once

#include <sys/mman.h>
#include <unistd.h>

#include "runtime/fiber.h"

namespace aerolith {

/// Returns the pages that earlier, deeper calls have touched on the calling fiber's stack to the operating system. Call
/// it before a long wait. Does nothing outside a fiber.
[[gnu::noinline]] inline void release_unused_stack() {
    const Fiber* fiber = Fiber::current();
    if (!fiber) return;
    const auto page = static_cast<std::size_t>(getpagesize());
    const std::size_t left = fiber->stack_left();
    // The stack starts at a page boundary, which stack_left() has measured from a slightly deeper frame.
    char* bottom = static_cast<char*>(__builtin_frame_address(0)) - left;
    bottom -= reinterpret_cast<std::uintptr_t>(bottom) % page;
    if (left > 2 * page && left < Fiber::kStackBytes)
        madvise(bottom, (left / page - 1) * page, MADV_DONTNEED);
}

}  // namespace aerolith
