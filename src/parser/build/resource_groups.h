#pragma once

#include "parser/build/options.h"

namespace aerolith::build {

/// Builds the clause RESOURCE GROUP of a role or a database, as the option "resource_group".
ast::Option resource_group_clause(BuildContext& b, Cursor c);

}  // namespace aerolith::build
