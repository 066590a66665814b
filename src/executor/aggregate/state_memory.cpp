#include "executor/aggregate/state_memory.h"

#include <fmt/format.h>

#include "common/machine.h"

namespace aerolith {

Status check_state_memory(std::size_t bytes) {
    static const std::size_t kMax = machine_memory_bytes() / 4;
    if (bytes <= kMax) return {};
    return Error(SqlState::kOutOfMemory, "out of memory")
        .detail(fmt::format("Aggregate states would need more than {} MB.", kMax >> 20));
}

}  // namespace aerolith
