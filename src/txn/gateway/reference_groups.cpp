#include "txn/gateway/reference_groups.h"

#include "cluster/shards/group_directory.h"
#include "common/scoped_value.h"
#include "txn/gateway/commit_groups.h"

namespace aerolith {

std::optional<bool> ReferenceGroups::is_reference(GroupId group) {
    const auto directory = GroupDirectory::cached(host_.store);
    const GroupSpec* spec = directory.ok() ? (*directory)->find(group) : nullptr;
    return spec ? std::optional(spec->policy.is_reference()) : std::nullopt;
}

std::optional<Timestamp> ReferenceGroups::unchanged_since(GroupId group) {
    if (host_.byzantine || is_reference(group) != true) return std::nullopt;
    return host_.locks.catalog_lease_start();
}

Status ReferenceGroups::before_change(GroupId group, LockOwner& owner, CancelToken& cancel) {
    if (host_.byzantine || is_reference(group) == false) return {};
    // The request waits for nodes, never for a transaction.
    const ScopedValue timeout(owner.lock_timeout);
    owner.lock_timeout = {};
    TRY(host_.locks.acquire(owner, {LockClass::kRelation, 0, kCatalogLock},
                            static_cast<std::uint8_t>(RelationLockMode::kShare), WaitPolicy::kBlock,
                            cancel));
    return {};
}

}  // namespace aerolith
