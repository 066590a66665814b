#pragma once

#include <algorithm>
#include <cstddef>

#include "common/process_memory.h"

namespace aerolith {

/// The memory limit and peak usage of one sort or hash table. The owner reports the bytes of its arenas, vectors and
/// tables. The limit is at most a quarter of the server's memory, and shrinks under memory pressure.
class MemoryBudget {
  public:
    explicit MemoryBudget(std::size_t limit)
        : limit_(std::min(limit, static_cast<std::size_t>(process_memory::limit_bytes() / 4))) {}

    /// Records `bytes` as the owner's current total usage and returns true if it exceeds the limit.
    bool exceeded(std::size_t bytes) {
        if (bytes / kAlwaysGranted > peak_ / kAlwaysGranted)
            process_memory::update_memory_pressure();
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
