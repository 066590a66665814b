#pragma once

#include "ddl/statement_context.h"

// pg_dumpall reads the INHERIT and SET options of memberships only from PostgreSQL 16 and later, but it copies the
// settings of roles, before it writes the memberships. The options therefore appear as a setting that holds GRANT
// statements. The setting is computed, and never stored.
namespace aerolith {

inline constexpr std::string_view kMembershipsSetting = "aerolith.memberships";

/// Returns the GRANT statements for those memberships of `member` that have such options, or an empty string.
std::string membership_grants(const RoleDescriptor& member, const Catalog& catalog);

/// Runs the statements of membership_grants() with the current role's privileges. Fails with 22023 for any other kind
/// of statement.
Status restore_memberships(std::string_view grants, StatementContext& context);

}  // namespace aerolith
