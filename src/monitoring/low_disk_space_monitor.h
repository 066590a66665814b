#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace aerolith {

/// Decides when to warn about low disk space: when the free space falls to 10%, and again at 5%, 2.5% and so on.
class LowDiskSpaceMonitor {
  public:
    /// Returns a warning message if one is due, and nullopt otherwise. Both arguments are in bytes.
    std::optional<std::string> look(std::uint64_t capacity, std::uint64_t available);

  private:
    int warnings_ = 0;  // the next threshold is 10% halved this many times
};

}  // namespace aerolith
