#include "ddl/organizations/node_authority.h"

#include <fmt/ranges.h>

#include "session/system_view_context.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "txn/byzantine/node_organizations.h"
#include "txn/node/cluster_node.h"

namespace aerolith {

Status produce_node_authority(SystemViewContext& context, RowBuilder& row) {
    NodeStorage& storage = context.session.storage();
    ClusterNode* cluster = storage.cluster();
    if (!cluster) return {};
    const NodeOrganizations organizations = TRY(read_node_organizations(storage.store()));
    const bool is_enforced =
        !organizations.empty() && cluster->replica().replication() == ReplicationMode::kByzantine;
    ReplicaCatalog catalog(storage.store());
    TRY(catalog.refresh());
    const auto set_names = [&](std::string_view column, const std::set<std::string>& names) {
        if (!names.empty()) row.set(column, fmt::format("{}", fmt::join(names, ", ")));
    };
    for (const RaftMember& member : cluster->replica().status().configuration) {
        const NodeAuthority authority =
            TRY(NodeAuthority::of(organization_of_node(member.id, organizations), catalog));
        std::set<std::string> superusers, roles, functions;
        for (const Oid oid : authority.roles().roles())
            if (const RoleDescriptor* role = catalog.roles().role(oid))
                (role->superuser ? superusers : roles).insert(role->name);
        for (const DescriptorAddress& function : authority.definers())
            functions.insert(catalog.find(function)->name);
        set_names("superusers", superusers);
        set_names("roles", roles);
        set_names("definer_functions", functions);
        if (!authority.organization().empty()) row.set("organization", authority.organization());
        row.set("is_unrestricted", !is_enforced || authority.is_unrestricted());
        TRY(row.set("node", member.id).emit());
    }
    return {};
}

}  // namespace aerolith
