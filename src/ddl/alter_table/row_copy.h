#pragma once

#include "ddl/catalog/catalog_store.h"
#include "jobs/job_table.h"

namespace aerolith {

/// Stores the state of an online table copy in the table's descriptor: starts a copy, switches it to a new journal, or
/// abandons it (`copy` is nullopt). The storage of a replaced or abandoned copy is dropped at commit.
Status set_copy(const RelationDescriptor& table, std::optional<RowCopy> copy, CatalogStore& store,
                Transaction& transaction);

/// Abandons table copies that have no unfinished job, skipping tables that cannot be locked immediately. Returns true
/// if it abandoned any.
Result<bool> drop_abandoned_copies(const Catalog& catalog, const JobTable& jobs,
                                   CatalogStore& store, Transaction& transaction);

}  // namespace aerolith
