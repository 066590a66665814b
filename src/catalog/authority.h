#pragma once

#include <string>

#include "catalog/catalog.h"
#include "catalog/predefined_roles.h"

namespace aerolith {

/// Checks privileges and role membership against the catalog of one database. Superusers pass every check. The catalog
/// must outlive this object.
class AccessChecker {
  public:
    AccessChecker(const Catalog& catalog, Oid database) : catalog_(catalog), database_(database) {}

    const Catalog& catalog() const { return catalog_; }
    bool is_superuser(Oid role) const;
    bool bypasses_row_security(Oid role) const;
    /// Returns whether `role` has `attribute` (such as &RoleDescriptor::create_role) or is a superuser. Returns false
    /// for a dropped role.
    bool has_attribute(Oid role, bool RoleDescriptor::*attribute) const;
    /// Checks EXECUTE on a function, or USAGE on a schema, type or language, built-in or not. An
    /// invalid `role` has the privileges of PUBLIC. Fails with 42501.
    Status require(Oid role, AclKind kind, Oid object) const;
    /// Returns whether `role` has the privileges of `group` without SET ROLE: it is `group`, inherits from it, or is a
    /// superuser.
    bool acts_as(Oid role, Oid group) const;
    /// Returns whether `role` is a direct or indirect member of `group`, with or without INHERIT. True for superusers.
    bool is_member(Oid role, Oid group) const;
    /// Returns whether `role` is `group` or a direct or indirect member of it. Unlike in is_member(), being a superuser
    /// does not count.
    bool belongs_to(Oid role, Oid group) const { return reaches(role, group, Through::kAny); }
    /// Like belongs_to(), but only through memberships with INHERIT or with SET. That of a role's creator has neither.
    bool uses(Oid role, Oid group) const {
        return reaches(role, group, Through::kInherit) || reaches(role, group, Through::kSet);
    }
    /// Returns whether `role` may SET ROLE to `group`, or make it the owner of an object. True for superusers.
    bool may_become(Oid role, Oid group) const;
    /// Returns whether `role` holds ADMIN OPTION on `group`, directly or through another role.
    bool is_admin_of(Oid role, Oid group) const;
    /// Returns `role` or the nearest role that it inherits from, if that holds ADMIN OPTION on `group`, and otherwise
    /// kInvalidOid. Being a superuser does not count.
    Oid best_admin(Oid role, Oid group) const {
        return nearest_admin(role, group, Through::kInherit);
    }
    /// Returns whether `role` has the privileges of the role `owner`.
    bool owns(Oid role, Oid owner) const { return is_superuser(role) || acts_as(role, owner); }

    /// Returns the privileges that `role` has through `acl`, including those of PUBLIC, of inherited roles, and of
    /// pg_read_all_data and pg_write_all_data.
    Privileges granted(Oid role, const Acl& acl, AclKind kind) const;
    /// Returns the privileges that `role` may grant to others. Owners and superusers may grant all.
    Privileges grantable(Oid role, const Acl& acl, Oid owner, AclKind kind) const;
    /// Returns the privileges that `role` has on `relation` as a whole.
    Privileges on(Oid role, const RelationDescriptor& relation) const;
    /// Returns the privileges granted on the column itself, excluding those on the whole table.
    Privileges on_column(Oid role, const RelationDescriptor& relation, std::int16_t column) const;
    Privileges on(Oid role, const SchemaDescriptor& schema) const;
    /// Returns the privileges on `schema` in a session whose temporary schema is named `temporary`. Every role has
    /// USAGE on that schema, and CREATE if it has TEMPORARY on the database.
    Privileges on(Oid role, const SchemaDescriptor& schema, std::string_view temporary) const;
    Privileges on(Oid role, const DatabaseDescriptor& database) const;

    /// Formats an ACL item as PostgreSQL does in relacl, for example "=r/postgres".
    std::string item_text(const AclItem& item) const;

  private:
    Status require_execute(Oid role, Oid function) const;
    Status require_type(Oid role, Oid type) const;
    bool has_any(Oid role, const std::optional<Acl>& acl, AclKind kind, Oid owner) const;
    /// The option that every membership in a chain must have.
    enum class Through : std::uint8_t { kAny, kInherit, kSet };
    bool reaches(Oid role, Oid group, Through through) const;
    /// Returns the nearest of `role` and the roles that it is a member of for which `matches` holds, or kInvalidOid.
    Oid find_nearest(Oid role, Through through, const auto& matches) const;
    Oid nearest_admin(Oid role, Oid group, Through through) const;

    const Catalog& catalog_;
    Oid database_;
};

/// Returns the detail of an error for an `action` that needs the privileges of a predefined role.
inline std::string only_for_role(std::string_view role, std::string_view action) {
    return fmt::format("Only roles with privileges of the \"{}\" role may {}.", role, action);
}

/// Returns the same detail in the wording that PostgreSQL uses for a user's role.
inline std::string only_for_privileges_of(std::string_view role, std::string_view action) {
    return fmt::format("Only roles with privileges of role \"{}\" may {}.", role, action);
}

/// Sets the owner, ACL and comment of a schema that exists in every new database.
void set_initial_privileges(SchemaDescriptor& schema);

inline AclKind acl_kind(const RelationDescriptor& relation) {
    return relation.sequence ? AclKind::kSequence : AclKind::kTable;
}

}  // namespace aerolith
