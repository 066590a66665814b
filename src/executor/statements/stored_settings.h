#pragma once

#include "executor/statements/statement_context.h"

namespace aerolith {

/// SET or RESET in the "name=value" list of a database, a role or a function.
Status change_settings(std::vector<std::string>& settings, const ast::SetStatement& statement,
                       StatementContext& context);
/// Those that roles have for a database which goes.
Status forget_role_settings(Oid database, StatementContext& context);

}  // namespace aerolith
