#pragma once

#include "ddl/statement_context.h"

// The assignment of roles and databases to resource groups, and the checks that keep a member in its group.
namespace aerolith {

/// Stores `group` in the settings of a role or a database, or removes the assignment if `group` is "none". Fails with
/// 42501 unless the current role is a superuser, and with 42704 if the group does not exist.
Status assign_resource_group(std::string_view group, std::vector<std::string>& settings,
                             StatementContext& context);

/// Like assign_resource_group(), for SET and RESET of kResourceGroupSetting. A missing group is only a warning,
/// because a dump may define it later.
Status set_resource_group(const ast::SetStatement& statement, std::vector<std::string>& settings,
                          StatementContext& context);

/// Stores the session's group in the settings of a new role or database, unless a superuser creates it.
Status inherit_resource_group(std::vector<std::string>& settings, StatementContext& context);

/// Fails with 42501 if the session has limits that it could avoid by logging in as `role` or running a job as it.
/// `action` completes "permission denied to ... role".
Status check_same_resource_group(const RoleDescriptor& role, std::string_view action,
                                 StatementContext& context);

/// Applies check_same_resource_group() to the owners of the `changed` relations that have got a background job or,
/// having one, another owner since `before`.
Status check_job_owners(std::span<const Oid> changed, const Catalog& before,
                        StatementContext& context);

}  // namespace aerolith
