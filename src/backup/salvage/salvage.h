#pragma once

#include "cluster/state/recovery_point.h"
#include "storage/log/log_store.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

/// The position up to which salvage_member() could apply the system group's log.
struct SalvagedLog {
    RaftIndex index = 0;
    RaftTerm term = 0;
    Timestamp commit;
    std::vector<KeySpan> missing;  ///< key ranges that this node lacked, fully or in part
    /// The transactions from the first whose consistency cannot be proved on, whether or not they were kept.
    std::size_t uncertain_commits = 0;
    /// The transactions from the first that the node has only in part on. They are always rolled back.
    std::size_t broken_commits = 0;
    bool has_lost_row_locks = false;  ///< commit groups held those of prepared transactions
};

/// Durably converts the store of a cluster member into that of a standalone node with an empty log. Applies all entries
/// in the member's log, since committed ones cannot be told from the rest, and erases the cluster metadata. Fails with
/// 55000 if the member was installing a snapshot. With commit groups, continues with salvage_commit_groups().
/// `cluster` is the name with which the gateways have signed their commits.
/// REQUIRES: `store` and `log` are not otherwise in use.
Result<SalvagedLog> salvage_member(std::string cluster, MvccStore& store, LogStore& log,
                                   const std::optional<RecoveryPoint>& point, bool keeps_uncertain);

}  // namespace aerolith
