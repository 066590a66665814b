#pragma once

#include <chrono>
#include <vector>

#include "txn/transaction.h"

// Indexes whose old versions are kept longer than those of the others. Rows of the system, which all
// nodes have. On disk: never change.
//
//   index 7: database (u32 BE) index (u32 BE) -> retention, that before it (i64 ms each), from when
//                                                on that one had all versions (u64)
namespace aerolith {

class MvccStore;

inline constexpr std::uint32_t kRetentionIndex = 7;

struct Retention {
    Oid database = kInvalidOid;
    std::uint32_t index = 0;
    std::chrono::milliseconds length{};
    Timestamp since;  ///< older versions had gone before it was set

    /// By commits, not by a clock: a node that lags may have yet to hear of a longer one.
    Timestamp horizon(Timestamp newest_commit) const;
};

/// From the commit on; zero: as the others. REQUIRES: nobody else sets that of the index meanwhile.
Status set_retention(Transaction& transaction, Oid database, std::uint32_t index,
                     std::chrono::milliseconds length);
Result<bool> has_retention(Transaction& transaction, Oid database, std::uint32_t index);

/// The newest that the store has.
Result<std::vector<Retention>> read_retentions(MvccStore& store);

}  // namespace aerolith
