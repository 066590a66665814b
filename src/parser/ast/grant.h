#pragma once

#include <optional>

#include "parser/ast/object.h"
#include "parser/ast/statement.h"

namespace aerolith::ast {

struct Privilege {
    /// A lower-case privilege name, such as select, create or all. In GRANT of a role, the role's name.
    std::string_view name;
    List<Identifier> columns;
    int location = -1;
};

enum class GrantTarget : std::uint8_t { kObject, kAllInSchema, kDefaults };

/// GRANT and REVOKE of privileges, and the action of ALTER DEFAULT PRIVILEGES.
struct GrantStatement : StatementOf<StatementKind::kGrant> {
    bool is_grant = true;
    GrantTarget target = GrantTarget::kObject;
    ObjectType object_type = ObjectType::kTable;
    List<Privilege> privileges;  ///< Empty for ALL PRIVILEGES.
    List<ObjectReference> objects;
    List<RoleSpec> grantees;
    bool grant_option = false;
    const RoleSpec* granted_by = nullptr;
    DropBehavior behavior = DropBehavior::kRestrict;
    // Used only by ALTER DEFAULT PRIVILEGES.
    List<RoleSpec> for_roles;
    List<Identifier> in_schemas;
};

struct GrantRoleStatement : StatementOf<StatementKind::kGrantRole> {
    bool is_grant = true;
    List<Privilege> granted_roles;
    List<RoleSpec> grantees;
    /// The membership options that the statement names. REVOKE ... OPTION FOR sets one to false.
    std::optional<bool> admin, inherit, set;
    const RoleSpec* granted_by = nullptr;
    DropBehavior behavior = DropBehavior::kRestrict;
};

}  // namespace aerolith::ast
