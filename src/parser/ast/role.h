#pragma once

#include "parser/ast/object.h"
#include "parser/ast/option.h"
#include "parser/ast/setting.h"

namespace aerolith::ast {

/// An option of CREATE ROLE or ALTER ROLE. Options use PostgreSQL's internal names: password (kNone for PASSWORD NULL);
/// superuser, inherit, createrole, createdb, canlogin, isreplication and bypassrls (kBoolean); connectionlimit
/// (kInteger); validUntil (kString); and sysid.
struct RoleOption {
    Option option;
    List<RoleSpec> roles;  ///< Value of the options rolemembers, adminmembers and addroleto.
};

struct CreateRoleStatement : StatementOf<StatementKind::kCreateRole> {
    enum class Type : std::uint8_t { kRole, kUser, kGroup };
    Type type = Type::kRole;
    std::string_view name;
    List<RoleOption> options;
};

struct AlterRoleStatement : StatementOf<StatementKind::kAlterRole> {
    RoleSpec role;
    List<RoleOption> options;
    int action = 1;  ///< For ALTER GROUP: 1 for ADD USER, -1 for DROP USER.
};

struct AlterRoleSetStatement : StatementOf<StatementKind::kAlterRoleSet> {
    bool all_roles = false;
    RoleSpec role;
    std::string_view database;  ///< The name in IN DATABASE; empty if omitted.
    const SetStatement* set = nullptr;
};

struct DropRoleStatement : StatementOf<StatementKind::kDropRole> {
    List<RoleSpec> roles;
    bool if_exists = false;
};

/// DROP OWNED and REASSIGN OWNED
struct OwnedStatement : StatementOf<StatementKind::kOwned> {
    List<RoleSpec> roles;
    bool reassigns = false;
    RoleSpec new_owner;
    DropBehavior behavior = DropBehavior::kRestrict;
};

}  // namespace aerolith::ast
