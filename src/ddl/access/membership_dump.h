#pragma once

#include "ddl/statement_context.h"

// pg_dumpall 15 knows neither the INHERIT and SET options of memberships, nor that a grantor needs the ADMIN option
// first. But it copies the settings of roles, before it writes the memberships. Such memberships therefore appear as a
// setting of the bootstrap superuser that holds GRANT statements. The setting is computed, and never stored.
namespace aerolith {

inline constexpr std::string_view kMembershipsSetting = "aerolith.memberships";

/// Returns the GRANT statements for the roles that have such memberships, or an empty string.
std::string membership_grants(const Catalog& catalog);

/// Runs the statements of membership_grants() with the current role's privileges. Fails with 22023 for any other kind
/// of statement.
Status restore_memberships(std::string_view grants, StatementContext& context);

}  // namespace aerolith
