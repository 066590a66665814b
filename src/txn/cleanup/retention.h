#pragma once

#include <chrono>
#include <vector>

#include "cluster/shards/dropped_indexes.h"
#include "cluster/shards/shard_map.h"
#include "txn/transaction.h"

// Retention settings of the indexes that keep old row versions longer than the default. They are stored as system rows,
// replicated to every node. On-disk format; do not change:
//
//   index 7: database (u32 BE) index (u32 BE) -> retention (i64 ms), previous retention (i64 ms),
//                                                Retention::since of the previous retention (u64), slots_of (u32)
namespace aerolith {

class MvccStore;

/// How long one index keeps old row versions for AS OF SYSTEM TIME.
struct Retention {
    Oid database = kInvalidOid;  ///< kInvalidOid for retain_for_slots()
    std::uint32_t index = 0;
    std::chrono::milliseconds length{};
    /// Versions older than this may have been removed before the retention was set.
    Timestamp since;
    Oid slots_of = kInvalidOid;  ///< the database of retain_for_slots()

    /// Returns the oldest timestamp that must stay readable. It is computed from the newest commit instead of the
    /// clock, because a lagging node may not have applied a longer retention yet.
    Timestamp horizon(Timestamp newest_commit) const;
};

/// Sets the retention of an index, effective when the transaction commits. A `length` of zero restores the default.
/// REQUIRES: no other transaction sets the retention of this index concurrently.
Status set_retention(Transaction& transaction, Oid database, std::uint32_t index,
                     std::chrono::milliseconds length);
Result<bool> has_retention(Transaction& transaction, Oid database, std::uint32_t index);
/// Makes the index keep the versions that the replication slots of `database` have yet to pass, from the
/// transaction's commit on. Returns false if that would have to wait for another transaction.
Result<bool> retain_for_slots(Transaction& transaction, Oid database, std::uint32_t index);

/// Returns whether read_retentions() can decode a row of the index.
bool is_valid_retention_row(std::string_view row);
/// Returns the latest committed retention settings in the local store.
Result<std::vector<Retention>> read_retentions(MvccStore& store);

}  // namespace aerolith
