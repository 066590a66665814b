// Grants row locks on this node, under a lease from their group's leader; see IndexLeases.
#include "common/fast_paths.h"
#include "txn/gateway/group_locks.h"

namespace aerolith {

// Other nodes would still need a call for each row, and the leader's own node needs none.
void GroupLocks::request_lease(GroupId group, LockKeys& request) {
    const CommitGroupsHost& host = groups_.host();
    if (host.byzantine || !is_enabled(FastPath::kLockLease)) return;
    std::vector<std::uint32_t> wanted =
        demands_[group].count_call(request.locks, host.calls_before_lease);
    if (!wanted.empty() && groups_.rows().is_member(group) && !groups_.leader(group))
        request.lease_indexes = std::move(wanted);
}

void GroupLocks::accept_lease(GroupId group, const LockKeys& request, LockKeys::Answer& answer,
                              Sent sent) {
    if (request.lease_indexes.empty()) return;
    demands_[group].note_answer(request.lease_indexes, answer.lease.keys);
    const std::lock_guard lock(mutex_);
    const auto found = locks_.find(group);
    if (answer.lease.keys.empty() || found == locks_.end() || found->second.count() == 0 ||
        sent.reports != reports_ || request.number <= last_recalled_)
        return;
    InGroup& locks = found->second;
    locks.lease = {
        std::move(answer.lease), answer.time.timestamp, {request.number, locks.count()}, 0, true};
}

// No other transaction has written the row since the grant of the lease, if that is still active after the read.
bool GroupLocks::grant_leased(const KeyLock& lock, Timestamp since, bool if_unchanged) {
    constexpr std::size_t kMaxBytes = 512u << 10;  // bounds the size of the next request
    if (locks_.empty()) return false;
    const GroupId group = groups_.routes().group_of(lock.key);
    const auto found = locks_.find(group);
    if (found == locks_.end()) return false;
    Lease& lease = found->second.lease;
    if (lease.bytes >= kMaxBytes || !lease.granted.keys.contains(lock.key)) return false;
    const Timestamp visible = groups_.host().system.visible();
    std::optional<PrefetchedVersions::Version> row =
        groups_.rows().read_leased(group, lease.granted.index, lock.key, since, cancel_);
    if (!row || (if_unchanged && !is_live_at(row, since))) return false;
    const std::lock_guard guard(mutex_);
    if (!lease.is_active) return false;
    lease.returned.locks.push_back(lock);
    lease.bytes += memory_of(lock);
    Held held{{lock.key, lock.mode, lease.time}, row->commit};
    add(group, std::move(held), std::move(row), visible);
    count_hit(FastPath::kLockLease);
    return true;
}

LeasedKeyLocks GroupLocks::recall(GroupId group, std::uint64_t lease) {
    const std::lock_guard lock(mutex_);
    last_recalled_ = std::max(last_recalled_, lease);
    const auto found = locks_.find(group);
    if (found == locks_.end() || found->second.lease.returned.lease != lease) return {};
    found->second.lease.is_active = false;
    return found->second.lease.returned;
}

}  // namespace aerolith
