#pragma once

#include "ddl/statement_context.h"

namespace aerolith {

/// Returns an unused id for the rows of a table, an index or large values. If the commit group of the next OIDs is down,
/// the id is one whose keys another group owns, if there is one. Fails like StatementContext::new_oid().
Result<IndexId> new_storage_id(StatementContext& context);
/// Like new_storage_id(), but the rows of a temporary `table` stay on the session's node.
Result<IndexId> new_storage_id(const RelationDescriptor& table, StatementContext& context);

/// Drops the storage of the table, its indexes and any unfinished online copy when the transaction commits.
void drop_storage(const RelationDescriptor& table, StatementContext& context);

}  // namespace aerolith
