#pragma once

#include "executor/catalog/catalog_store.h"
#include "jobs/job_table.h"

namespace aerolith {

/// A copy of the table's rows begins, goes on with another journal or is given up (nullopt): what
/// another one took goes at commit.
Status set_copy(const RelationDescriptor& table, std::optional<RowCopy> copy, CatalogStore& store,
                Transaction& transaction);

/// Gives up copies that no job goes on with, of tables that nobody has locked. Whether there were any.
Result<bool> drop_left_copies(const Catalog& catalog, const JobTable& jobs, CatalogStore& store,
                              Transaction& transaction);

}  // namespace aerolith
