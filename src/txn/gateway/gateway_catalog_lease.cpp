// Lets statements lock their tables and trust the catalog without any call to the system group.
#include "txn/gateway/commit_groups.h"

namespace aerolith {

// The lease was granted before the request, so the snapshot includes every catalog change that preceded the lease.
Result<SnapshotBatcher::Answer> GatewayLocks::snapshot_confirming(TableLeaseId lease,
                                                                  CancelToken& cancel) {
    if (!groups_) return snapshots_.take(cancel);
    const CatalogLease::Confirmation confirmation{lease, origins_.drops(),
                                                  Deadline::after(CatalogLease::kDuration)};
    const SnapshotBatcher::Answer answer = TRY(snapshots_.take(cancel));
    if (lease.number != 0 && answer.table_lease == lease)
        groups()->catalog_lease().confirm(confirmation, answer.timestamp);
    return answer;
}

Result<SnapshotBatcher::Answer> GatewayLocks::renew_catalog_lease(CancelToken& cancel) {
    return snapshot_confirming(table_lease_.covering({}).value_or(TableLeaseId()), cancel);
}

std::optional<Timestamp> GatewayLocks::catalog_lease_start() {
    const std::optional<TableLeaseId> lease = table_lease_.covering({});
    if (!lease) return std::nullopt;
    return groups()->catalog_lease().valid_since(*lease, origins_.drops());
}

// If the leader has revoked the lease, the session's LockEpoch precedes that, and its commit fails.
Result<bool> GatewayLocks::lock_under_catalog_lease(LockOwner& owner,
                                                    std::span<const Wanted> tables) {
    GatewaySession& session = session_of(owner);
    const Leadership leader = client_.current();
    const std::lock_guard lock(session.mutex);
    std::vector<LockName> missing;
    for (const auto& [tag, mode] : tables)
        if (!session.covers(tag, mode)) missing.emplace_back(tag, mode);
    const std::optional<TableLeaseId> lease = TRY(usable_table_lease(session, leader, missing));
    if (!lease || !groups()->catalog_lease().valid_since(*lease, session.drops_before))
        return false;
    for (const LockName& table : missing)
        if (!session.covers(table.tag(), table.mode))
            session.record_leased_table(table, lease->number);
    return true;
}

}  // namespace aerolith
