#pragma once

#include "executor/statements/statement_context.h"
#include "parser/ast/role.h"

namespace aerolith {

// Who may make and change roles (PostgreSQL 15 manual, CREATE ROLE, ALTER ROLE and GRANT, "Notes").

Status require_role_creator(StatementContext& context, std::string_view what);
Status check_may_create(ast::List<ast::RoleOption> options, StatementContext& context);
Status check_may_alter(const RoleDescriptor& role, ast::List<ast::RoleOption> options,
                       StatementContext& context);
/// 42939 for a predefined role, which no statement may change.
Status check_not_predefined(const RoleDescriptor& role);
Status check_may_comment(const RoleDescriptor& role, StatementContext& context);
/// To take members into a role and out of it.
Status check_may_grant(const RoleDescriptor& role, StatementContext& context);
/// Fails if the membership would form a cycle (0LP01) or involve pg_database_owner (0A000).
Status check_membership(const RoleDescriptor& group, const RoleDescriptor& member,
                        StatementContext& context);

}  // namespace aerolith
