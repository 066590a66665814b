#pragma once

#include <sys/mman.h>

#include <algorithm>
#include <cstdint>
#include <unordered_map>
#include <utility>

namespace aerolith {

/// Gives pages back to the system as soon as it has been told of all their bytes. They stay allocated,
/// and read as zeros.
class SpentPages {
  public:
    static constexpr std::size_t kPageBytes = 2u << 20;

    /// REQUIRES: nobody reads these any more, and it is told of no byte twice.
    void add(void* memory, std::size_t bytes) {
        for (auto at = reinterpret_cast<std::uintptr_t>(memory); bytes > 0;) {
            const std::uintptr_t page = at / kPageBytes * kPageBytes;
            const std::size_t some = std::min(bytes, page + kPageBytes - at);
            if (std::exchange(last_page_, page) != page) last_spent_ = &spent_[page];
            if ((*last_spent_ += some) == kPageBytes)
                madvise(reinterpret_cast<void*>(page), kPageBytes, MADV_DONTNEED);
            at += some, bytes -= some;
        }
    }

  private:
    std::unordered_map<std::uintptr_t, std::size_t> spent_;  // bytes, by page
    std::uintptr_t last_page_ = 0;
    std::size_t* last_spent_ = nullptr;
};

}  // namespace aerolith
