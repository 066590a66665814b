#pragma once

#include <functional>
#include <string_view>

#include "common/result.h"

namespace aerolith {

/// A sorted batch of new rows that a transaction adopts as a whole, instead of copying each row into its write set.
class SortedRun {
  public:
    virtual ~SortedRun() = default;
    /// Receives one row. `key` and `row` are valid only during the call.
    using Reader = std::function<Status(std::string_view key, std::string_view row)>;
    /// Visits the rows in the order of their keys, up to the first error of `visit`.
    virtual Status read(const Reader& visit) const = 0;
    virtual std::size_t count() const = 0;
    /// Returns an upper bound for both the run's memory use and the total size of its keys and rows.
    virtual std::size_t bytes() const = 0;
};

}  // namespace aerolith
