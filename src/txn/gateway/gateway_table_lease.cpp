// Grants weak table locks on this node, under a lease from the leader.
#include "txn/gateway/gateway_table_lease.h"

#include "common/fast_paths.h"
#include "common/mutex_held.h"
#include "txn/gateway/commit_groups.h"

namespace aerolith {

void GatewayTableLease::add(TableLeaseId id, std::span<const LockName> tables,
                            std::uint64_t drops) {
    const std::lock_guard lock(mutex_);
    if (id < newest_) return;
    if (std::exchange(newest_, id) != id) {
        tables_.clear();
        drops_ = drops;
    }
    for (const LockName& table : tables) tables_.insert(table.low);
}

std::optional<TableLeaseId> GatewayTableLease::covering(std::span<const LockName> locks) {
    const std::lock_guard lock(mutex_);
    const auto is_covered = [&](const LockName& table) {
        return (lock_bit(table.mode) & kWeakModes) && tables_.contains(table.low);
    };
    if (newest_ <= ended_ || !std::ranges::all_of(locks, is_covered)) return std::nullopt;
    return newest_;
}

bool GatewayTableLease::follows(TableLeaseId id, std::uint64_t drops) {
    const std::lock_guard lock(mutex_);
    return id == newest_ && drops == drops_;
}

void GatewayTableLease::end(TableLeaseId id) {
    const std::lock_guard lock(mutex_);
    ended_ = std::max(ended_, id);
}

std::uint64_t GatewayTableLease::to_return(RaftTerm term) {
    const std::lock_guard lock(mutex_);
    return ended_.term == term && returned_ < ended_ ? ended_.number : 0;
}

void GatewayTableLease::confirm_return(TableLeaseId id) {
    const std::lock_guard lock(mutex_);
    returned_ = id;
}

Result<std::optional<TableLeaseId>> GatewayLocks::usable_table_lease(
    GatewaySession& session, const Leadership& leader, std::span<const LockName> tables) {
    DEBUG_ASSERT(is_held(session.mutex));
    const std::optional<TableLeaseId> none, lease = table_lease_.covering(tables);
    if (!is_enabled(FastPath::kLockLease) || !lease || lease->term != leader.term) return none;
    if (!TRY(prepare(session, leader)) ||
        session.leased_tables.locks.size() + tables.size() > kMaxLeasedBatch)
        return none;
    return lease;
}

// The lease covers the tables both before and after the snapshot is taken. So no strong lock was granted in between,
// and the snapshot is as good as one taken under the locks.
Result<std::optional<Timestamp>> GatewayLocks::lock_tables_under_lease(
    GatewaySession& session, std::span<const LockName> tables, CancelToken& cancel) {
    using Newest = std::optional<Timestamp>;
    const Leadership leader = client_.current();
    std::optional<TableLeaseId> lease;
    {
        const std::lock_guard lock(session.mutex);
        lease = TRY(usable_table_lease(session, leader, tables));
    }
    if (!lease) return Newest();
    SnapshotBatcher::Answer answer;
    if (client_.is_byzantine()) {
        // A lease that the node has not returned ends only with an entry, which a quorum's snapshot includes.
        answer.timestamp = TRY(groups()->host().snapshot(cancel));
        if (client_.source().leadership().term == lease->term &&
            table_lease_.follows(*lease, origins_.drops()))
            answer.table_lease = *lease;
    } else {
        answer = TRY(snapshot_confirming(*lease, cancel));
    }
    if (answer.table_lease != *lease) table_lease_.end(*lease);
    // settle() looks at the session after a lease has ended, so the check and the grant must share the mutex.
    const std::lock_guard lock(session.mutex);
    if (session.lost || session.term != lease->term || table_lease_.covering(tables) != lease)
        return Newest();
    for (const LockName& table : tables) session.record_leased_table(table, lease->number);
    count_hit(FastPath::kLockLease);
    return Newest(answer.timestamp);
}

}  // namespace aerolith
