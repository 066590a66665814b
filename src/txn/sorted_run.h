#pragma once

#include <functional>
#include <optional>
#include <string_view>

#include "storage/packed_rows.h"

namespace aerolith {

/// New rows that a transaction takes as they are, instead of copying each into its write set.
class SortedRun {
  public:
    virtual ~SortedRun() = default;
    /// In the order of the keys, none twice.
    using Visitor = std::function<void(std::string_view key, std::string_view row)>;
    virtual void for_each(const Visitor& visit) const = 0;
    virtual std::size_t count() const = 0;
    /// Of memory: more than its keys and rows.
    virtual std::size_t bytes() const = 0;
    /// The same rows, if it has them so.
    virtual std::optional<PackedRows> packed() const { return std::nullopt; }
};

}  // namespace aerolith
