#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "common/result.h"

namespace aerolith {

/// Follows rows through the key changes of one transaction. Other transactions see only the net effect, so they need
/// the last key of a row, and none of the keys in between.
class RowMoves {
  public:
    /// A call of Transaction::erase().
    struct Removal {
        std::uint64_t position = 0;  ///< see WriteSet::position()
        std::string moved_to;
    };
    /// Returns all removals from a key, newest first.
    using Lookup = std::function<Result<std::vector<Removal>>(std::string_view key)>;

    explicit RowMoves(Lookup lookup) : lookup_(std::move(lookup)) {}

    /// Returns the key that the row of `removal` has at the end of the transaction, or an empty string if it is deleted.
    Result<std::string> destination(Removal removal);

  private:
    /// The result is valid until the next call.
    Result<const std::vector<Removal>*> removals_from(const std::string& key);

    const Lookup lookup_;
    std::vector<Removal> uncached_;
    /// The keys that many rows have passed through, such as the spare key of a series of swaps.
    std::map<std::string, std::vector<Removal>> cache_;
    std::size_t cached_bytes_ = 0;
};

}  // namespace aerolith
