#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace aerolith {

/// Says that a disk fills before it is full: at a tenth that is left, and at each half of that.
class DiskWatch {
  public:
    /// In bytes. The warning, when one is due.
    std::optional<std::string> look(std::uint64_t capacity, std::uint64_t available);

  private:
    int warnings_ = 0;  // the next is at a tenth, halved so often
};

}  // namespace aerolith
