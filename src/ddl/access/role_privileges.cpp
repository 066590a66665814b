#include "ddl/access/role_privileges.h"

#include <algorithm>

#include "catalog/predefined_roles.h"
#include "ddl/access/authorize.h"
#include "ddl/access/resource_group_access.h"

namespace aerolith {
namespace {

const ast::Option* find(ast::List<ast::RoleOption> options, std::string_view name) {
    for (const ast::RoleOption& entry : options) {
        if (entry.option.name == name) return &entry.option;
    }
    return nullptr;
}

bool is_on(ast::List<ast::RoleOption> options, std::string_view name) {
    const ast::Option* option = find(options, name);
    return option && option->integer != 0;
}

Error denied(std::string message) {
    return Error(SqlState::kInsufficientPrivilege, std::move(message));
}

bool creates_roles(StatementContext& context) {
    return authority_of(context).has_attribute(context.current_role(),
                                               &RoleDescriptor::create_role);
}

bool gives_server_access(Oid role) {
    return role == kReadServerFilesRole || role == kWriteServerFilesRole ||
           role == kExecuteServerProgramRole;
}

}  // namespace

Status check_not_predefined(const RoleDescriptor& role) {
    if (!role.name.starts_with("pg_")) return {};
    return error(SqlState::kReservedName, "role name \"{}\" is reserved", role.name)
        .detail("Cannot alter reserved roles.");
}

Status check_may_comment(const RoleDescriptor& role, StatementContext& context) {
    if (role.superuser && !is_superuser(context)) return denied("must be superuser");
    return creates_roles(context) ? Status() : denied("must have CREATEROLE privilege");
}

Status require_role_creator(StatementContext& context, std::string_view what) {
    if (creates_roles(context)) return {};
    return denied(fmt::format("permission denied to {} role", what));
}

Status check_may_create(ast::List<ast::RoleOption> options, StatementContext& context) {
    if (is_superuser(context)) return {};
    if (is_on(options, "superuser")) return denied("must be superuser to create superusers");
    if (is_on(options, "isreplication"))
        return denied("must be superuser to create replication users");
    if (is_on(options, "bypassrls")) return denied("must be superuser to create bypassrls users");
    return require_role_creator(context, "create");
}

Status check_may_alter(const RoleDescriptor& role, ast::List<ast::RoleOption> options,
                       StatementContext& context) {
    TRY(check_not_predefined(role));
    if (is_superuser(context)) return {};
    if (role.superuser || find(options, "superuser"))
        return denied("must be superuser to alter superuser roles or change superuser attribute");
    if (role.replication || find(options, "isreplication"))
        return denied(
            "must be superuser to alter replication roles or change replication attribute");
    if (find(options, "bypassrls"))
        return denied("must be superuser to change bypassrls attribute");
    if (creates_roles(context)) return check_same_resource_group(role, "alter", context);
    // Every role may change its own password.
    const bool only_password = std::ranges::all_of(
        options, [](const ast::RoleOption& entry) { return entry.option.name == "password"; });
    return only_password && role.oid == context.current_role()
               ? check_same_resource_group(role, "alter", context)
               : denied("permission denied");
}

Status check_membership(const RoleDescriptor& group, const RoleDescriptor& member,
                        StatementContext& context) {
    if (group.oid == kDatabaseOwnerRole)
        return error(SqlState::kFeatureNotSupported, "role \"{}\" cannot have explicit members",
                     group.name);
    if (member.oid == kDatabaseOwnerRole)
        return error(SqlState::kFeatureNotSupported, "role \"{}\" cannot be a member of any role",
                     member.name);
    if (!authority_of(context).belongs_to(group.oid, member.oid)) return {};
    return error(SqlState::kInvalidGrantOperation, "role \"{}\" is a member of role \"{}\"",
                 group.name, member.name);
}

Status check_may_grant(const RoleDescriptor& role, StatementContext& context) {
    const AccessChecker authority = authority_of(context);
    if (authority.is_superuser(context.current_role())) return {};
    if (role.superuser) return denied("must be superuser to alter superusers");
    if (authority.is_admin_of(context.current_role(), role.oid)) return {};
    // A member of a role can give it objects, whose jobs then run in the role's resource group.
    if (creates_roles(context))
        return role.oid < kFirstUserOid && !gives_server_access(role.oid)
                   ? Status()
                   : check_same_resource_group(role, "grant", context);
    return denied(fmt::format("must have admin option on role \"{}\"", role.name));
}

}  // namespace aerolith
