#include "txn/writes/write_memory.h"

#include <utility>

namespace aerolith {

bool WriteMemory::Share::count(std::size_t bytes) {
    const std::size_t more = bytes - std::exchange(counted_, bytes);
    const std::size_t used = memory_.used_.fetch_add(more, std::memory_order_relaxed) + more;
    return used / 2 <= memory_.limit_ || bytes <= memory_.limit_ / 16;
}

void WriteMemory::Share::release() {
    if (counted_ > 0)
        memory_.used_.fetch_sub(std::exchange(counted_, 0), std::memory_order_relaxed);
}

}  // namespace aerolith
