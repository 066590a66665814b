#include "session/monitor/tenant_record.h"

#include "catalog/resource_groups.h"
#include "common/unmetered.h"
#include "session/instance_parts.h"

namespace aerolith {

std::string TenantRecord::group_name(const Catalog& catalog) const {
    if (share == tenant.role) return std::string(kDefaultResourceGroup);
    const auto group = catalog.objects<ResourceGroupDescriptor>().find(share);
    return group ? group->name : std::string();
}

std::vector<TenantRecord> tenant_records(Instance::Parts& node) {
    std::map<const Tenant*, std::vector<std::int32_t>> sessions;
    {
        const Unmetered unmetered;  // the memory watch needs this mutex in order to make room
        const std::lock_guard lock(node.sessions_mutex);
        for (const auto& [id, entry] : node.sessions) sessions[entry.use->tenant].push_back(id);
    }
    std::vector<TenantRecord> records;
    for (const Tenant* tenant : node.tenants.tenants()) {
        TenantRecord record{id_of_tenant(tenant), tenant->share.id};
        for (const UsageTotal& each : kUsageTotals)
            record.totals.push_back(tenant->usage.*each.total);
        record.sessions = std::move(sessions[tenant]);
        record.share_memory_bytes = tenant->share.memory_bytes;
        record.share_temp_bytes = tenant->share.temp_bytes;
        if (!record.sessions.empty() || std::ranges::max(record.totals) > 0)
            records.push_back(std::move(record));
    }
    return records;
}

}  // namespace aerolith
