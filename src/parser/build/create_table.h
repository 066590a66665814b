#pragma once

#include "parser/ast/create_table.h"
#include "parser/build/build_context.h"

namespace aerolith::build {

/// Reads an optional TEMPORARY or UNLOGGED.
ast::Persistence persistence(Cursor& c);
/// Reads an optional WITH [NO] DATA. Returns false for NO DATA.
bool with_data(Cursor& c);
/// Builds the columns, constraints and LIKE clauses of a tableElementList rule.
ast::List<ast::TableElement> table_elements(BuildContext& b, Cursor c);
/// Builds a column with its constraints. Records a missing type in `b.untyped_column`.
ast::ColumnDefinition column_definition(BuildContext& b, Cursor c);
/// Builds FOR VALUES or DEFAULT.
const ast::PartitionBound* partition_bound(BuildContext& b, Cursor c);

}  // namespace aerolith::build
