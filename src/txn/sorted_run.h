#pragma once

#include <functional>
#include <string_view>

#include "common/result.h"

namespace aerolith {

/// New rows that a transaction takes as they are, instead of copying each into its write set.
class SortedRun {
  public:
    virtual ~SortedRun() = default;
    /// Key and row last for the call.
    using Reader = std::function<Status(std::string_view key, std::string_view row)>;
    /// Visits the rows in the order of their keys, up to the first error of `visit`.
    virtual Status read(const Reader& visit) const = 0;
    virtual std::size_t count() const = 0;
    /// Returns an upper bound for its memory, and for the bytes of its keys and rows.
    virtual std::size_t bytes() const = 0;
};

}  // namespace aerolith
