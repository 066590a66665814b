#pragma once

#include "parser/ast/select.h"
#include "parser/build/build_context.h"

namespace aerolith::build {

/// Builds MERGE. `with` is the preceding WITH clause, or null.
const ast::Statement* merge(BuildContext& b, Cursor c, const ast::WithClause* with);

}  // namespace aerolith::build
