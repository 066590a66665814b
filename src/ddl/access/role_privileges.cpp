#include "ddl/access/role_privileges.h"

#include <algorithm>

#include "catalog/predefined_roles.h"
#include "ddl/access/authorize.h"
#include "ddl/access/resource_group_access.h"

namespace aerolith {
namespace {

/// An attribute that only the roles that have it can give to others.
struct GuardedAttribute {
    std::string_view option, keyword;
    bool RoleDescriptor::*field;
};

constexpr GuardedAttribute kGuardedAttributes[] = {
    {"superuser", "SUPERUSER", &RoleDescriptor::superuser},
    {"createdb", "CREATEDB", &RoleDescriptor::create_database},
    {"isreplication", "REPLICATION", &RoleDescriptor::replication},
    {"bypassrls", "BYPASSRLS", &RoleDescriptor::bypass_row_security},
};

const ast::Option* find(ast::List<ast::RoleOption> options, std::string_view name) {
    for (const ast::RoleOption& entry : options) {
        if (entry.option.name == name) return &entry.option;
    }
    return nullptr;
}

Error denied(std::string_view action, std::string detail) {
    return error(SqlState::kInsufficientPrivilege, "permission denied to {} role", action)
        .detail(std::move(detail));
}

std::string only_with_attribute(std::string_view keyword, std::string_view action) {
    return fmt::format("Only roles with the {0} attribute may {1} roles with the {0} attribute.",
                       keyword, action);
}

Error attribute_change_denied(std::string_view keyword) {
    return denied(
        "alter",
        fmt::format("Only roles with the {0} attribute may change the {0} attribute.", keyword));
}

bool has_own_attribute(bool RoleDescriptor::*attribute, StatementContext& context) {
    return authority_of(context).has_attribute(context.current_role(), attribute);
}

bool creates_roles(StatementContext& context) {
    return has_own_attribute(&RoleDescriptor::create_role, context);
}

bool administers(const RoleDescriptor& role, StatementContext& context) {
    return authority_of(context).is_admin_of(context.current_role(), role.oid);
}

}  // namespace

Status check_may_comment(const RoleDescriptor& role, StatementContext& context) {
    const auto lacks = [](std::string_view privilege) {
        return Error(SqlState::kInsufficientPrivilege, "permission denied")
            .detail(fmt::format("The current user must have the {}.", privilege));
    };
    if (role.superuser && !is_superuser(context)) return lacks("SUPERUSER attribute");
    if (!creates_roles(context)) return lacks("CREATEROLE attribute");
    if (!administers(role, context))
        return lacks(fmt::format("ADMIN option on role \"{}\"", role.name));
    return {};
}

Status check_may_drop_roles(StatementContext& context) {
    if (creates_roles(context)) return {};
    return denied("drop",
                  "Only roles with the CREATEROLE attribute and the ADMIN option on the target "
                  "roles may drop roles.");
}

Status check_may_manage(const RoleDescriptor& role, std::string_view action,
                        StatementContext& context) {
    if (is_superuser(context)) return {};
    if (role.superuser) return denied(action, only_with_attribute("SUPERUSER", action));
    if (!creates_roles(context) || !administers(role, context))
        return denied(action, fmt::format("Only roles with the CREATEROLE attribute and the ADMIN "
                                          "option on role \"{}\" may {} this role.",
                                          role.name, action));
    return check_same_resource_group(role, action, context);
}

Status check_may_create(ast::List<ast::RoleOption> options, StatementContext& context) {
    if (!creates_roles(context))
        return denied("create", "Only roles with the CREATEROLE attribute may create roles.");
    for (const GuardedAttribute& attribute : kGuardedAttributes) {
        const ast::Option* option = find(options, attribute.option);
        if (option && option->integer != 0 && !has_own_attribute(attribute.field, context))
            return denied("create", only_with_attribute(attribute.keyword, "create"));
    }
    return {};
}

Status check_may_alter(const RoleDescriptor& role, ast::List<ast::RoleOption> options,
                       StatementContext& context) {
    if (role.name.starts_with("pg_"))
        return error(SqlState::kReservedName, "role name \"{}\" is reserved", role.name)
            .detail("Cannot alter reserved roles.");
    if (is_superuser(context)) return {};
    if (role.superuser) return denied("alter", only_with_attribute("SUPERUSER", "alter"));
    if (find(options, "superuser")) return attribute_change_denied("SUPERUSER");
    const auto has_only = [&](std::string_view name) {
        return std::ranges::all_of(
            options, [&](const ast::RoleOption& entry) { return entry.option.name == name; });
    };
    if (!options.empty() && has_only("rolemembers")) {
        if (administers(role, context)) return {};
        return denied(
            "alter",
            fmt::format("Only roles with the ADMIN option on role \"{}\" may add or drop members.",
                        role.name));
    }
    if (has_only("password")) {
        if (role.oid == context.current_role())
            return check_same_resource_group(role, "alter", context);
        if (!options.empty() && !(creates_roles(context) && administers(role, context)))
            return denied("alter",
                          "To change another role's password, the current user must have the "
                          "CREATEROLE attribute and the ADMIN option on the role.");
    }
    TRY(check_may_manage(role, "alter", context));
    for (const GuardedAttribute& attribute : kGuardedAttributes)
        if (find(options, attribute.option) && !has_own_attribute(attribute.field, context))
            return attribute_change_denied(attribute.keyword);
    return {};
}

Status check_may_grant(const RoleDescriptor& role, bool is_grant, StatementContext& context) {
    if (is_grant && role.oid == kDatabaseOwnerRole)
        return error(SqlState::kFeatureNotSupported, "role \"{}\" cannot have explicit members",
                     role.name);
    if (role.superuser ? is_superuser(context) : administers(role, context)) return {};
    const std::string_view action = is_grant ? "grant" : "revoke";
    return error(SqlState::kInsufficientPrivilege, "permission denied to {} role \"{}\"", action,
                 role.name)
        .detail(
            role.superuser
                ? only_with_attribute("SUPERUSER", action)
                : fmt::format("Only roles with the ADMIN option on role \"{}\" may {} this role.",
                              role.name, action));
}

}  // namespace aerolith
