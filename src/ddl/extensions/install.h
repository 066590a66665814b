#pragma once

#include "ddl/statement_context.h"

namespace aerolith {

/// Executes ALTER EXTENSION ... UPDATE. An empty `version` selects the default version.
Status update_extension(std::string_view name, std::string_view version, StatementContext& context);

}  // namespace aerolith
