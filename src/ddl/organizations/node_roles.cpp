#include "ddl/organizations/node_roles.h"

#include <fmt/ranges.h>

#include "catalog/predefined_roles.h"
#include "txn/byzantine/node_organizations.h"
#include "txn/node/cluster_node.h"
#include "txn/node/node_storage.h"

namespace aerolith {

std::string_view organization_of_role(const RoleDescriptor& role) {
    for (const RoleSettings& entry : role.settings) {
        if (entry.database != kInvalidOid) continue;
        for (const std::string_view setting : entry.settings)
            if (const std::size_t equals = setting.find('=');
                equals != setting.npos && setting.substr(0, equals) == kOrganizationSetting)
                return setting.substr(equals + 1);
    }
    return {};
}

static bool is_bound_elsewhere(const RoleDescriptor& role, std::string_view organization) {
    const std::string_view bound = organization_of_role(role);
    return !bound.empty() && bound != organization;
}

bool is_managed_role(const RoleDescriptor& role, std::string_view organization) {
    return !organization.empty() && organization_of_role(role) == organization &&
           role.oid >= kFirstUserOid && !role.superuser && !role.replication &&
           !role.bypass_row_security;
}

RoleClosure RoleClosure::of_organization(std::string_view organization, const Catalog& catalog) {
    RoleClosure closure(catalog);
    for (const auto& [oid, role] : catalog.roles())
        if (role->can_login && !is_bound_elsewhere(*role, organization)) closure.add(oid);
    if (closure.creates_roles())
        for (const auto& [oid, role] : catalog.roles())
            if (is_managed_role(*role, organization)) closure.add(oid);
    return closure;
}

bool RoleClosure::add(Oid role) {
    const bool is_new = !contains(role);
    for (std::vector<Oid> open{role}; !open.empty();) {
        const Oid next = open.back();
        open.pop_back();
        const RoleDescriptor* found = catalog_.role(next);
        if (!roles_.insert(next).second || !found) continue;
        has_superuser_ |= found->superuser;
        creates_roles_ |= found->create_role;
        for (const Membership& membership : found->member_of) {
            // The creator of a role keeps only the ADMIN option, which is void once the role is a superuser.
            const RoleDescriptor* group = catalog_.role(membership.role);
            if (group && group->superuser && !membership.inherit && membership.no_set) continue;
            open.push_back(membership.role);
            if (membership.admin) administered_.insert(membership.role);
        }
    }
    return is_new;
}

Status check_role_organization(const RoleDescriptor& role, NodeStorage& storage) {
    const std::string_view bound = organization_of_role(role);
    if (bound.empty() || !storage.cluster()) return {};
    const NodeOrganizations organizations = TRY(read_node_organizations(storage.store()));
    const RaftNode self = storage.cluster()->configuration().node;
    if (organizations.empty() || organization_of_node(self, organizations) == bound) return {};
    std::vector<RaftNode> nodes;
    for (const auto& [node, name] : organizations)
        if (name == bound) nodes.push_back(node);
    return error(SqlState::kInvalidAuthorizationSpecification,
                 "role \"{}\" is not permitted to log in at node {}", role.name, self)
        .detail(fmt::format("The role is bound to organization \"{}\".", bound))
        .hint(nodes.empty() ? fmt::format("Give a node the label organization={}.", bound)
                            : fmt::format("Connect to node {}.", fmt::join(nodes, " or ")));
}

Result<std::optional<std::vector<std::uint64_t>>> nodes_for_jobs(Oid database, Oid role,
                                                                 const Catalog& catalog,
                                                                 NodeStorage& storage) {
    std::optional<std::vector<std::uint64_t>> able;
    const ClusterNode* cluster = storage.cluster();
    if (!cluster) return able;
    const NodeOrganizations organizations = TRY(read_node_organizations(storage.store()));
    if (organizations.empty()) return able;
    able.emplace();
    const RaftNode leader = cluster->leader_of(kSystemGroup);
    if (leader == 0) return able;
    std::vector<RaftNode> nodes = cluster->connected_members();
    nodes.push_back(cluster->configuration().node);
    std::ranges::sort(nodes, {}, [&](RaftNode node) { return std::pair(node != leader, node); });
    if (const auto found = catalog.databases().find(database);
        role == kDatabaseOwnerRole && found != catalog.databases().end())
        role = found->second->owner;
    const RoleDescriptor* descriptor = catalog.role(role);
    for (const RaftNode node : nodes) {
        const std::string organization = organization_of_node(node, organizations);
        if (descriptor) {
            if (is_bound_elsewhere(*descriptor, organization)) continue;
            const RoleClosure roles = RoleClosure::of_organization(organization, catalog);
            if (!roles.has_superuser() && !roles.contains(role)) continue;
        }
        able->push_back(node);
    }
    return able;
}

bool starts_jobs_of(Oid database, Oid role, const Catalog& catalog, NodeStorage& storage) {
    const auto able = nodes_for_jobs(database, role, catalog, storage);
    if (!able.ok() || !*able) return able.ok();
    return !(*able)->empty() && (*able)->front() == storage.cluster()->configuration().node;
}

}  // namespace aerolith
