#pragma once

#include <optional>
#include <set>

#include "catalog/catalog.h"

// Which roles can act at which nodes; see docs/operations/organizations.md.
namespace aerolith {

class NodeStorage;

/// The stored setting that binds a role to an organization. It is replicated, dumped and dropped with the role.
inline constexpr std::string_view kOrganizationSetting = "aerolith.organization";

/// Returns the organization to which the role is bound, or an empty string.
std::string_view organization_of_role(const RoleDescriptor& role);

/// Roles, together with all roles of which they are members. The catalog must outlive this object.
class RoleClosure {
  public:
    explicit RoleClosure(const Catalog& catalog) : catalog_(catalog) {}
    /// Returns the roles that can log in at the nodes of `organization`, which is empty for a node without one. With
    /// CREATEROLE among them, also has the roles that is_managed_role() accepts.
    static RoleClosure of_organization(std::string_view organization, const Catalog& catalog);

    /// Returns whether the role is new in the set.
    bool add(Oid role);
    bool contains(Oid role) const { return roles_.contains(role); }
    const std::set<Oid>& roles() const { return roles_; }
    bool has_superuser() const { return has_superuser_; }
    bool creates_roles() const { return creates_roles_; }
    /// Returns whether one of the roles has ADMIN OPTION on `group`.
    bool administers(Oid group) const { return administered_.contains(group); }

  private:
    const Catalog& catalog_;
    std::set<Oid> roles_, administered_;
    bool has_superuser_ = false, creates_roles_ = false;
};

/// Returns whether CREATEROLE at a node of `organization` suffices to create, alter or drop the role.
bool is_managed_role(const RoleDescriptor& role, std::string_view organization);

/// Fails with 28000 if the role is bound to an organization other than this node's. Bindings have no effect while no
/// node has an organization, so that a restored or salvaged database stays accessible.
Status check_role_organization(const RoleDescriptor& role, NodeStorage& storage);

/// Returns the connected nodes, including this one, that can run a job as `role` in `database`. The first of them starts
/// such jobs; it is the leader if possible. Any node qualifies for a role that does not exist. Returns nullopt if the
/// cluster has no organizations.
Result<std::optional<std::vector<std::uint64_t>>> nodes_for_jobs(Oid database, Oid role,
                                                                 const Catalog& catalog,
                                                                 NodeStorage& storage);
/// Returns whether NodeHooks::add_due_jobs() should start the jobs of `role` on this node.
bool starts_jobs_of(Oid database, Oid role, const Catalog& catalog, NodeStorage& storage);

}  // namespace aerolith
