#pragma once

#include <set>
#include "ddl/statement_context.h"

namespace aerolith {

/// Stores the placement of a ledger table in the ledger, where it outlives the table. `old` is the previous placement.
Status save_ledger_placement(const RelationDescriptor& table, std::string_view old,
                             StatementContext& context);
/// Assigns the sealed entries of a database to nodes, according to the committed placements of their tables. Returns
/// whether there is such a placement; false in single-node mode. REQUIRES: `session` has no open transaction.
Result<bool> place_ledger_history(Oid database, NodeStorage& storage, SessionSlot& session);
/// Returns the databases, including dropped ones, whose history is restricted to labelled nodes.
Result<std::set<Oid>> databases_with_placed_history(NodeStorage& storage);

}  // namespace aerolith
