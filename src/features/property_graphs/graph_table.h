#pragma once

#include "planner/from_item.h"

namespace aerolith {

/// Implements FromItem::bind for GRAPH_TABLE. It records a part for the graph and one for each named element variable. The
/// recorded values are the WHERE clauses in the order of the text, followed by the columns.
Result<LogicalPtr> bind_graph_table(BindContext& context, const ast::TableRef& ref, Scope& scope);

/// Fails with 0A000 if FOR UPDATE or FOR SHARE applies to the item `ref`.
Status reject_graph_locks(const ast::TableRef& ref, const Scope& scope);

}  // namespace aerolith
