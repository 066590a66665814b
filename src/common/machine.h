#pragma once

#include <cstddef>

namespace aerolith {

/// Returns the machine's physical memory or the process's cgroup memory limit, whichever is smaller.
std::size_t machine_memory_bytes();

}  // namespace aerolith
