// The methods of Instance::Parts that connect sessions with their tenants.
#include "catalog/resource_groups.h"
#include "session/instance_parts.h"

namespace aerolith {

void Instance::Parts::charge(StatementUse& use, TenantId tenant) {
    const std::lock_guard lock(sessions_mutex);
    use.tenant = tenants.find(tenant);
}

void Instance::Parts::update_tenants(const Catalog& catalog) {
    TenantPolicy policy = tenant_policy(catalog);
    const std::lock_guard lock(sessions_mutex);
    if (tenants.update(std::move(policy), catalog.read_at()))
        for (const auto& [id, entry] : sessions)
            entry.use->tenant = tenants.find(id_of_tenant(entry.use->tenant));
}

void Instance::Parts::refresh_tenants(Oid database) {
    const std::uint64_t generation = catalogs.generation();
    // A statement that needs the catalog reports an error itself.
    if (tenants_generation != generation && catalog(database).ok()) tenants_generation = generation;
}

void Instance::Parts::watch_statement_times() {
    const std::int64_t now = system_clock().monotonic_nanos();
    const std::lock_guard lock(sessions_mutex);
    for (const auto& [id, entry] : sessions) {
        const Tenant* tenant = entry.use->tenant;
        const std::int64_t limit = tenant ? tenant->share.limits.statement_time_ms.load() : 0;
        const std::int64_t since = entry.activity->busy_since.load(std::memory_order_relaxed);
        if (limit > 0 && since != 0 && now - since >= limit * 1'000'000)
            entry.cancel->cancel(CancelReason::kResourceGroupTimeout);
    }
}

}  // namespace aerolith
