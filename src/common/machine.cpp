#include "common/machine.h"

#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <string>

namespace aerolith {
namespace {

/// Returns the smallest memory limit of the process's cgroup (v2) and its ancestors, or SIZE_MAX if there is none.
std::size_t group_memory_bytes() {
    std::ifstream membership("/proc/self/cgroup");
    std::string line;
    while (std::getline(membership, line) && !line.starts_with("0::")) continue;
    if (!line.starts_with("0::")) return SIZE_MAX;
    std::size_t least = SIZE_MAX;
    for (std::string group = line.substr(3);; group.resize(group.rfind('/'))) {
        std::ifstream limit("/sys/fs/cgroup" + group + "/memory.max");
        std::size_t bytes = 0;
        if (limit >> bytes) least = std::min(least, bytes);  // "max" fails to parse and is skipped
        if (group.find('/') == std::string::npos) return least;
    }
}

}  // namespace

std::size_t machine_memory_bytes() {
    const std::size_t physical = static_cast<std::size_t>(sysconf(_SC_PHYS_PAGES)) *
                                 static_cast<std::size_t>(sysconf(_SC_PAGESIZE));
    static const std::size_t allowed = group_memory_bytes();
    return std::min(physical, allowed);
}

}  // namespace aerolith
