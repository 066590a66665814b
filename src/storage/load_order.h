#pragma once

#include <array>
#include <optional>
#include <string>

#include "storage/ordered_store.h"

namespace aerolith {

/// Tracks the last key of each column family, to assert that a bulk load (StoreLoad) adds its keys in ascending order.
class LoadOrder {
  public:
    /// Records `key` and returns whether it is greater than the previous key of `family`.
    bool ascends(Family family, std::string_view key) {
        std::optional<std::string>& last = last_[static_cast<std::size_t>(family)];
        const bool is_greater = !last || *last < key;
        last = key;
        return is_greater;
    }

  private:
    std::array<std::optional<std::string>, kFamilyCount> last_;
};

}  // namespace aerolith
