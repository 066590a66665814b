#pragma once

#include "ddl/statement_context.h"
#include "parser/ast/role.h"

namespace aerolith {

// Privilege checks for creating and changing roles (PostgreSQL 15 manual, "Notes" of CREATE ROLE, ALTER ROLE and
// GRANT).

/// Fails with 42501 unless the current role may create roles. `what` is the verb in the message, e.g. "drop".
Status require_role_creator(StatementContext& context, std::string_view what);
Status check_may_create(ast::List<ast::RoleOption> options, StatementContext& context);
Status check_may_alter(const RoleDescriptor& role, ast::List<ast::RoleOption> options,
                       StatementContext& context);
/// Fails with 42939 if `role` is a predefined (pg_*) role, which no statement may change.
Status check_not_predefined(const RoleDescriptor& role);
Status check_may_comment(const RoleDescriptor& role, StatementContext& context);
/// Fails with 42501 unless the current role may grant or revoke membership in `role`.
Status check_may_grant(const RoleDescriptor& role, StatementContext& context);
/// Fails if the membership would form a cycle (0LP01) or involve pg_database_owner (0A000).
Status check_membership(const RoleDescriptor& group, const RoleDescriptor& member,
                        StatementContext& context);

}  // namespace aerolith
