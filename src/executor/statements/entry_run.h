#pragma once

#include "common/result.h"
#include "txn/sorted_run.h"

namespace aerolith {

/// The entries of a new index in the order of their keys, and of the values of one key.
class EntryRun : public SortedRun {
  public:
    /// Up to the first failure. Key and value last for the call.
    using Reader = std::function<Status(std::string_view key, std::string_view value)>;
    virtual Status read(const Reader& visit) const = 0;
};

}  // namespace aerolith
