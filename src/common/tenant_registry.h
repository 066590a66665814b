#pragma once

#include <map>
#include <mutex>
#include <set>
#include <vector>

#include "common/statement_meter.h"
#include "common/tenant.h"

namespace aerolith {

/// The cluster's resource groups and their members, as of one version of the catalog.
struct TenantPolicy {
    /// The members of ResourceLimits with their values.
    using Limits =
        std::vector<std::pair<std::atomic<std::int64_t> ResourceLimits::*, std::int64_t>>;

    /// Returns the tenant's group, or kInvalidOid if its role has a share of its own.
    Oid group_of(TenantId tenant) const;
    bool operator==(const TenantPolicy&) const = default;

    std::map<Oid, Limits> groups;
    Limits of_other_roles, of_superusers;
    /// The result of group_of() for a role in a database. An invalid OID in the key stands for all.
    std::map<TenantId, Oid> assignments;
    std::set<Oid> superusers;
};

/// Owns the Tenant and ResourceShare objects of a node, and keeps their limits current. Thread-safe.
class TenantRegistry {
  public:
    ~TenantRegistry();

    /// Returns the tenant with the share that it has now, or nullptr for an invalid role.
    Tenant* find(TenantId id);
    /// Applies `policy`, unless one with a later timestamp `read_at` has been applied. Returns whether the result of
    /// find() may have changed.
    bool update(TenantPolicy policy, std::uint64_t read_at);
    /// Returns all results of find() so far.
    std::vector<Tenant*> tenants();

  private:
    void apply_limits(ResourceShare& share) const;

    std::mutex mutex_;
    TenantPolicy policy_;
    std::uint64_t read_at_ = 0;
    std::map<Oid, ResourceShare> shares_;
    std::map<std::pair<TenantId, Oid>, Tenant> tenants_;  // by tenant and share
};

/// Returns the tenant that the calling thread works for, or nullptr.
inline Tenant* running_tenant() {
    const StatementUse* use = StatementMeter::running_use();
    return use ? use->tenant.load(std::memory_order_acquire) : nullptr;
}

/// Returns the ID with which other nodes find `tenant`, which may be nullptr.
inline TenantId id_of_tenant(const Tenant* tenant) {
    return tenant ? TenantId{tenant->role, tenant->database} : TenantId();
}

/// Adds `amount` to a total of the running tenant, if there is one.
inline void count_usage(std::atomic<std::int64_t> TenantUsage::*total, std::size_t amount) {
    if (Tenant* tenant = running_tenant())
        (tenant->usage.*total)
            .fetch_add(static_cast<std::int64_t>(amount), std::memory_order_relaxed);
}

}  // namespace aerolith
