#include "catalog/resource_groups.h"

#include "session/monitor/tenant_record.h"
#include "session/system_view_context.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "sysviews/statistics_privileges.h"

namespace aerolith {
namespace {

/// Leaves a column NULL if its object does not exist.
RowBuilder& set_tenant_names(RowBuilder& row, TenantId tenant, const Catalog& catalog) {
    if (const RoleDescriptor* role = catalog.role(tenant.role)) row.set("usename", role->name);
    if (const auto found = catalog.databases().find(tenant.database);
        found != catalog.databases().end())
        row.set("datname", found->second->name);
    return row;
}

/// Calls `visit(node, record)` for the tenants of all nodes whose statistics the session may see.
Status for_each_visible_tenant(SystemViewContext& context, const auto& visit) {
    const StatisticsPrivileges rights(context.session);
    for (const auto& [node, records] :
         context.session.parts().cluster_sessions.all_tenants(context.session.cancel_token()))
        for (const TenantRecord& record : records)
            if (rights.sees(record.tenant.role)) TRY(visit(node, record));
    return {};
}

RowBuilder& set_node_and_group(RowBuilder& row, RaftNode node, const TenantRecord& record,
                               const Catalog& catalog) {
    if (const std::string name = record.group_name(catalog); !name.empty())
        row.set("resource_group", name);
    return row.set("node", node);
}

}  // namespace

Status produce_resource_groups(SystemViewContext& context, RowBuilder& row) {
    const auto emit = [&](std::string_view name, const ResourceGroupDescriptor& group) {
        for (const ResourceOption& option : resource_options())
            if (const std::int64_t value = option.value_in(group); value != 0)
                row.set(option.name, value);
        return row.set("name", name).emit();
    };
    const auto& groups = context.session.catalog().objects<ResourceGroupDescriptor>();
    if (!groups.find(kInvalidOid, kDefaultResourceGroup)) TRY(emit(kDefaultResourceGroup, {}));
    for (const auto& [oid, group] : groups) TRY(emit(group->name, *group));
    return {};
}

Status produce_resource_group_members(SystemViewContext& context, RowBuilder& row) {
    const Catalog& catalog = context.session.catalog();
    for (const auto& [tenant, group] : resource_group_members(catalog))
        TRY(set_tenant_names(row, tenant, catalog).set("resource_group", group).emit());
    return {};
}

Status produce_resource_group_sessions(SystemViewContext& context, RowBuilder& row) {
    const Catalog& catalog = context.session.catalog();
    return for_each_visible_tenant(
        context, [&](RaftNode node, const TenantRecord& record) -> Status {
            for (const std::int32_t process_id : record.sessions) {
                set_node_and_group(row, node, record, catalog).set("pid", process_id);
                TRY(set_tenant_names(row, record.tenant, catalog).emit());
            }
            return {};
        });
}

Status produce_resource_group_usage(SystemViewContext& context, RowBuilder& row) {
    const Catalog& catalog = context.session.catalog();
    std::set<std::pair<RaftNode, Oid>> shown;
    return for_each_visible_tenant(context,
                                   [&](RaftNode node, const TenantRecord& record) -> Status {
                                       if (!shown.emplace(node, record.share).second) return {};
                                       if (record.share == record.tenant.role)
                                           set_tenant_names(row, {record.share}, catalog);
                                       set_node_and_group(row, node, record, catalog)
                                           .set("memory_bytes", record.share_memory_bytes);
                                       return row.set("temp_bytes", record.share_temp_bytes).emit();
                                   });
}

Status produce_tenant_usage(SystemViewContext& context, RowBuilder& row) {
    const Catalog& catalog = context.session.catalog();
    return for_each_visible_tenant(context, [&](RaftNode node, const TenantRecord& record) {
        set_node_and_group(row, node, record, catalog).set("sessions", record.sessions.size());
        row.set("usesysid", record.tenant.role).set("datid", record.tenant.database);
        for (std::size_t i = 0; i < std::min(record.totals.size(), std::size(kUsageTotals)); ++i) {
            if (kUsageTotals[i].is_time)
                row.set(kUsageTotals[i].name, static_cast<double>(record.totals[i]) / 1e6);
            else
                row.set(kUsageTotals[i].name, record.totals[i]);
        }
        return set_tenant_names(row, record.tenant, catalog).emit();
    });
}

}  // namespace aerolith
