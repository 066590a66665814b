#pragma once

#include <algorithm>
#include <cstddef>

#include "common/process_memory.h"

namespace aerolith {

/// What one sort or hash may hold, and the most it held. Owners report the bytes of their arenas,
/// vectors and tables. It is at most a quarter of the server's memory, and shrinks while that is short.
class MemoryBudget {
  public:
    explicit MemoryBudget(std::size_t limit)
        : limit_(std::min(limit, static_cast<std::size_t>(process_memory::limit_bytes() / 4))) {}

    /// Whether `bytes`, all that is held now, are too many.
    bool exceeded(std::size_t bytes) {
        if (bytes / kAlwaysGranted > peak_ / kAlwaysGranted) process_memory::look_for_shortage();
        peak_ = std::max(peak_, bytes);
        if (bytes > kAlwaysGranted && process_memory::is_short())
            limit_ = std::min(limit_, std::max(kAlwaysGranted, bytes / 2));
        return bytes > limit_;
    }
    std::size_t limit() const { return limit_; }
    std::size_t peak() const { return peak_; }
    std::size_t peak_kilobytes() const { return (peak_ + 1023) / 1024; }

  private:
    static constexpr std::size_t kAlwaysGranted = 2u << 20;

    std::size_t limit_;
    std::size_t peak_ = 0;
};

}  // namespace aerolith
