#include "txn/group_leader/index_leases.h"

#include "cluster/shards/group_directory.h"
#include "common/mutex_held.h"
#include "storage/cache/index_summary.h"
#include "txn/group_leader/group_leader.h"

namespace aerolith {

IndexLeases::Lease IndexLeases::of(GlobalTransactionId id) const {
    const auto found = leases_.find(id);
    return found == leases_.end() ? Lease() : found->second;
}

bool IndexLeases::is_available(std::uint32_t index) const {
    const auto backoff = backoffs_.find(index);
    return (backoff == backoffs_.end() || backoff->second.passed()) &&
           std::ranges::none_of(
               leases_, [&](const auto& each) { return each.second.indexes.contains(index); });
}

void IndexLeases::add(GlobalTransactionId id, Lease lease) {
    DEBUG_ASSERT(lease.number != 0);
    std::erase_if(backoffs_, [](const auto& each) { return each.second.passed(); });
    leases_[id] = std::move(lease);
}

bool IndexLeases::recall_for(GlobalTransactionId id,
                             const std::function<bool(std::uint32_t)>& needs) {
    bool has_conflict = false;
    for (auto& [holder, lease] : leases_) {
        for (const std::uint32_t index : lease.indexes) {
            if (holder == id || !needs(index)) continue;
            backoffs_[index] = Deadline::after(std::chrono::seconds(1));
            lease.recall_at = {0};
            has_conflict = true;
        }
    }
    return has_conflict;
}

std::vector<RecallLease> IndexLeases::due() const {
    std::vector<RecallLease> requests;
    for (const auto& [id, lease] : leases_)
        if (lease.recall_at.passed()) requests.push_back({id, lease.number});
    return requests;
}

KeyLease GroupLeader::grant_lease(KeyLockTable::Holder& holder, const LockKeys& request) {
    DEBUG_ASSERT(is_held(mutex_));
    // A repeated request gets no second lease, because the gateway could not tell the two apart.
    if (request.lease_indexes.empty() || is_checked_ || draining_ || is_changing_ownership_ ||
        std::exchange(holder.last_lease, request.number) == request.number)
        return {};
    // Leases expire, because they keep keys from moving, and block whole indexes if their gateway fails.
    IndexLeases::Lease lease{request.number, {}, Deadline::after(kGroupWaitSlice)};
    KeyLease granted{{}, replica_->applied_index()};
    for (const std::uint32_t index : request.lease_indexes) {
        KeySpan keys = keys_of_index(index);
        const auto is_writer = [&](const auto& each) { return each.second->writes_in(keys); };
        if (!locks_.leases().is_available(index) || locks_.is_used_by_others(index, holder) ||
            std::ranges::any_of(pending_, is_writer))
            continue;
        lease.indexes.insert(index);
        for (std::optional<KeySpan> owned; (owned = ownership_.owned.first_within(keys));
             keys.start = owned->end)
            granted.keys.add(*owned);
    }
    if (!lease.indexes.empty()) locks_.leases().add(holder.id, std::move(lease));
    return granted;
}

bool GroupLeader::conflicts_with_lease(GlobalTransactionId id,
                                       const std::function<bool(std::uint32_t)>& needs) {
    DEBUG_ASSERT(is_held(mutex_));
    if (!guards(GroupGuard::kLeaseRecall) || !locks_.leases().recall_for(id, needs)) return false;
    host_.request_recalls();
    return true;
}

std::vector<RecallLease> GroupLeader::due_leases() {
    const Lock lock(mutex_);
    return locks_.leases().due();
}

void GroupLeader::end_lease(const RecallLease& recalled, const LeasedKeyLocks& returned) {
    const Lock lock(mutex_);
    if (locks_.leases().of(recalled.transaction).number == recalled.lease)
        locks_.end_lease(locks_.holder(recalled.transaction), returned);
}

}  // namespace aerolith
