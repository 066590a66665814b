#pragma once

#include "parser/ast/graph.h"
#include "parser/build/build_context.h"

namespace aerolith::build {

/// Builds a graphDefinition rule.
ast::PropertyGraph* graph_definition(BuildContext& b, Cursor c);
/// Builds a graphTable rule. Fails with 0A000 for the syntax of SQL/PGQ that is not supported.
ast::GraphTable* graph_table(BuildContext& b, Cursor c);

}  // namespace aerolith::build
