#include "monitoring/low_disk_space_monitor.h"

#include <fmt/format.h>

namespace aerolith {

std::optional<std::string> LowDiskSpaceMonitor::look(std::uint64_t capacity,
                                                     std::uint64_t available) {
    // Reset only well above the first threshold, so that compactions do not cause repeated warnings.
    if (available > capacity / 7) warnings_ = 0;
    const int before = warnings_;
    while (available < (capacity / 10 >> warnings_)) ++warnings_;
    if (warnings_ == before) return std::nullopt;
    return fmt::format(
        "the disk of the data directory has {} MB left of {} MB; writes will be rejected when it "
        "is full",
        available >> 20, capacity >> 20);
}

}  // namespace aerolith
