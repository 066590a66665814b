#pragma once

#include "ddl/organizations/node_roles.h"
#include "ddl/organizations/replica_catalog.h"

namespace aerolith {

/// All that the sessions of one organization's nodes can change together, also through SECURITY DEFINER functions,
/// views, rules, inheritance and foreign keys. Valid until the catalog changes.
class NodeAuthority {
  public:
    /// Loads the objects of `catalog`, unless a superuser can log in. REQUIRES: the catalog is refreshed.
    static Result<NodeAuthority> of(std::string organization, ReplicaCatalog& catalog);

    const std::string& organization() const { return organization_; }
    const RoleClosure& roles() const { return roles_; }
    /// Returns roles() without those that only SECURITY DEFINER functions add.
    const RoleClosure& session_roles() const { return session_roles_; }
    /// Returns whether the nodes can act as a superuser, or the cluster has no roles yet.
    bool is_unrestricted() const {
        return roles_.has_superuser() || catalog_.roles().roles().empty();
    }
    /// Returns the SECURITY DEFINER functions that have added their owners to roles().
    const std::vector<DescriptorAddress>& definers() const { return definers_; }

    // The following require that the nodes are restricted.
    /// Returns whether `role` is among roles_in(), or is pg_database_owner and the database's owner is.
    bool acts_as(Oid role, Oid database) const {
        return is_among(role, database, roles_in(database));
    }
    /// Returns whether one of roles_in() has one of the privileges.
    bool has_any(Privileges privileges, const Acl& acl, Oid database) const {
        return grants_any(privileges, acl, database, roles_in(database));
    }
    /// Returns whether the nodes can change any row of the relation.
    bool may_write(const DescriptorAddress& relation) const { return writable_.contains(relation); }

  private:
    NodeAuthority(std::string organization, const ReplicaCatalog& catalog)
        : organization_(std::move(organization)),
          catalog_(catalog),
          session_roles_(RoleClosure::of_organization(organization_, catalog.roles())),
          roles_(session_roles_) {}

    /// Returns roles(), or session_roles() for a database with an endorsed table. A node could otherwise redefine that
    /// table, or the functions that guard it, as the owner of a SECURITY DEFINER function.
    const RoleClosure& roles_in(Oid database) const {
        return endorsing_.contains(database) ? session_roles_ : roles_;
    }
    bool is_among(Oid role, Oid database, const RoleClosure& roles) const;
    bool grants_any(Privileges privileges, const Acl& acl, Oid database,
                    const RoleClosure& roles) const;
    bool has_write_privilege(const DescriptorAddress& address, const ObjectSummary& relation,
                             const RoleClosure& roles) const;
    /// Returns the role behind an object's owner, which can be pg_database_owner.
    Oid effective_owner(const DescriptorAddress& address, const ObjectSummary& object) const;
    /// Adds the consequences of one object to the roles and the writable relations.
    void derive_from(const DescriptorAddress& address, const ObjectSummary& object);
    void derive_from_relation(const DescriptorAddress& address, const ObjectSummary& relation);
    /// Adds the owner of a SECURITY DEFINER function that `callers` may execute. Null stands for a superuser.
    void add_definer(const DescriptorAddress& address, const RoleClosure* callers);

    const std::string organization_;
    const ReplicaCatalog& catalog_;
    const RoleClosure session_roles_;
    RoleClosure roles_;
    std::vector<DescriptorAddress> definers_;
    std::set<Oid> endorsing_;  // the databases with an endorsed table
    std::set<DescriptorAddress> writable_;
    std::set<DescriptorAddress> changing_;  // the writable relations and their ancestors
};

}  // namespace aerolith
