#pragma once

#include "ddl/statement_context.h"
#include "parser/ast/role.h"

// Privilege checks for creating and changing roles (PostgreSQL 18 manual, "Notes" of CREATE ROLE, ALTER ROLE and GRANT).
// Each fails with 42501 if the current role lacks a privilege.
namespace aerolith {

Status check_may_create(ast::List<ast::RoleOption> options, StatementContext& context);
/// Without options, checks for the privilege to change the role's password or settings.
Status check_may_alter(const RoleDescriptor& role, ast::List<ast::RoleOption> options,
                       StatementContext& context);
/// Checks for CREATEROLE and the ADMIN option on `role`. `action` is the verb in the message, e.g. "drop".
Status check_may_manage(const RoleDescriptor& role, std::string_view action,
                        StatementContext& context);
/// Checks for CREATEROLE, which DROP ROLE does before it looks at any role.
Status check_may_drop_roles(StatementContext& context);
Status check_may_comment(const RoleDescriptor& role, StatementContext& context);
/// Checks for the privilege to grant or to revoke membership in `role`.
Status check_may_grant(const RoleDescriptor& role, bool is_grant, StatementContext& context);

}  // namespace aerolith
