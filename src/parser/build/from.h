#pragma once

#include "parser/ast/table_ref.h"
#include "parser/build/build_context.h"

namespace aerolith::build {

/// Reads comma-separated tableRef rules.
ast::List<const ast::TableRef*> from_list(BuildContext& b, Cursor& c);
/// Builds one item of FROM, including its joins.
const ast::TableRef* table_ref(BuildContext& b, Cursor c);
/// Builds a table name with an optional ONLY.
ast::RelationRef* relation(BuildContext& b, Cursor c);

}  // namespace aerolith::build
