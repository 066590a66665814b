#include "common/tenant_registry.h"

#include "common/unmetered.h"

namespace aerolith {

Oid TenantPolicy::group_of(TenantId tenant) const {
    auto found = assignments.find(tenant);
    if (found == assignments.end()) found = assignments.find({tenant.role, kInvalidOid});
    // A database's limits must not keep a superuser from repairing it.
    if (found == assignments.end() && !superusers.contains(tenant.role))
        found = assignments.find({kInvalidOid, tenant.database});
    return found == assignments.end() ? kInvalidOid : found->second;
}

TenantRegistry::~TenantRegistry() {
    // CPU time and memory are charged to a tenant after its statement has ended, so the objects stay alive.
    struct Kept {
        decltype(shares_) shares;
        decltype(tenants_) tenants;
        Kept* earlier;
    };
    static std::atomic<Kept*> last{nullptr};
    auto* kept = new Kept{std::move(shares_), std::move(tenants_), nullptr};
    kept->earlier = last.exchange(kept);
}

Tenant* TenantRegistry::find(TenantId id) {
    if (id.role == kInvalidOid) return nullptr;
    const Unmetered unmetered;
    const std::lock_guard lock(mutex_);
    const Oid group = policy_.group_of(id);
    const Oid owner = group != kInvalidOid ? group : id.role;
    const auto [share, is_new] = shares_.try_emplace(owner, owner);
    if (is_new) apply_limits(share->second);
    return &tenants_.try_emplace({id, owner}, id.role, id.database, share->second).first->second;
}

bool TenantRegistry::update(TenantPolicy policy, std::uint64_t read_at) {
    const std::lock_guard lock(mutex_);
    if (read_at < read_at_) return false;
    read_at_ = read_at;
    if (policy == policy_) return false;
    policy_ = std::move(policy);
    for (auto& [id, share] : shares_) apply_limits(share);
    return true;
}

void TenantRegistry::apply_limits(ResourceShare& share) const {
    const auto group = policy_.groups.find(share.id);
    const TenantPolicy::Limits& limits = group != policy_.groups.end() ? group->second
                                         : policy_.superusers.contains(share.id)
                                             ? policy_.of_superusers
                                             : policy_.of_other_roles;
    for (const auto& [limit, value] : limits)
        (share.limits.*limit).store(value, std::memory_order_relaxed);
}

std::vector<Tenant*> TenantRegistry::tenants() {
    const std::lock_guard lock(mutex_);
    std::vector<Tenant*> all;
    all.reserve(tenants_.size());
    for (auto& [key, tenant] : tenants_) all.push_back(&tenant);
    return all;
}

}  // namespace aerolith
