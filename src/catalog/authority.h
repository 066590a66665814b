#pragma once

#include <string>

#include "catalog/catalog.h"
#include "catalog/predefined_roles.h"

namespace aerolith {

/// Who may do what in a database, as its catalog says. Superusers may do everything.
class Authority {
  public:
    Authority(const Catalog& catalog, Oid database) : catalog_(catalog), database_(database) {}

    bool is_superuser(Oid role) const;
    bool bypasses_row_security(Oid role) const;
    /// Returns whether the role has the attribute or is a superuser; false for a dropped role.
    bool has_attribute(Oid role, bool RoleDescriptor::*attribute) const;
    /// Checks EXECUTE on a function, or USAGE on a schema, type or language, built-in or not. An
    /// invalid `role` has the privileges of PUBLIC. Fails with 42501.
    Status require(Oid role, AclKind kind, Oid object) const;
    /// Whether `role` may act as `group` without SET ROLE: it is it, or inherits it.
    bool acts_as(Oid role, Oid group) const;
    /// Whether `role` belongs to `group`, inheriting or not.
    bool is_member(Oid role, Oid group) const;
    /// The same, but a superuser belongs only to the roles that were granted to it.
    bool belongs_to(Oid role, Oid group) const { return reaches(role, group, false, 0); }
    bool is_admin_of(Oid role, Oid group) const;
    /// Owns the object, or acts as its owner.
    bool owns(Oid role, Oid owner) const { return is_superuser(role) || acts_as(role, owner); }

    Privileges granted(Oid role, const Acl& acl, AclKind kind) const;
    /// Those it may grant on: all to owners and superusers.
    Privileges grantable(Oid role, const Acl& acl, Oid owner, AclKind kind) const;
    Privileges on(Oid role, const RelationDescriptor& relation) const;
    Privileges on_column(Oid role, const RelationDescriptor& relation, std::int16_t column) const;
    Privileges on(Oid role, const SchemaDescriptor& schema) const;
    /// The same in a session. Its temporary schema is open to whichever role the session takes on.
    Privileges on(Oid role, const SchemaDescriptor& schema, std::string_view temporary) const;
    Privileges on(Oid role, const DatabaseDescriptor& database) const;
    /// Returns whether the role may select every column of every row of the table.
    bool reads_all_of(Oid role, const RelationDescriptor& table) const;

    /// "=r/postgres" and its kin, for relacl.
    std::string item_text(const AclItem& item) const;

  private:
    Status require_execute(Oid role, Oid function) const;
    Status require_type(Oid role, Oid type) const;
    bool has_any(Oid role, const std::optional<Acl>& acl, AclKind kind, Oid owner) const;
    bool reaches(Oid role, Oid group, bool inheriting, int depth) const;

    const Catalog& catalog_;
    Oid database_;
};

/// Owner, access list and comment of the schemas that every database begins with.
void give_initial_rights(SchemaDescriptor& schema);

inline AclKind acl_kind(const RelationDescriptor& relation) {
    return relation.sequence ? AclKind::kSequence : AclKind::kTable;
}

}  // namespace aerolith
