#pragma once

#include "ddl/statement_context.h"

namespace aerolith {

/// Applies SET or RESET to the stored "name=value" settings of a database, role or function.
Status change_settings(std::vector<std::string>& settings, const ast::SetStatement& statement,
                       StatementContext& context);
/// Removes every role's settings for a database that is being dropped.
Status remove_role_settings(Oid database, StatementContext& context);

/// Like change_settings(), for a role or a database. These can also name a resource group, which RESET ALL keeps.
Status change_session_defaults(std::vector<std::string>& settings,
                               const ast::SetStatement& statement, StatementContext& context);

}  // namespace aerolith
