#pragma once

#include "ddl/statement_context.h"
#include "parser/ast/resource_group.h"

// pg_dumpall does not know resource groups, but it copies the settings of roles. The groups therefore appear as a
// setting of the bootstrap role that holds their statements. The setting is computed, and never stored.
namespace aerolith {

inline constexpr std::string_view kResourceGroupsSetting = "aerolith.resource_groups";

/// Returns the command tag, such as "DROP RESOURCE GROUP".
std::string resource_group_tag(const ast::ResourceGroupStatement& statement);

/// Returns the statements that recreate all groups, or an empty string if there are none.
std::string dump_resource_groups(const Catalog& catalog);

/// Runs the statements of dump_resource_groups(). Fails with 22023 for any other kind of statement.
Status restore_resource_groups(std::string_view statements, StatementContext& context);

}  // namespace aerolith
