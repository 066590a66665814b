#pragma once

#include "ddl/statement_context.h"
#include "runtime/jobs.h"

namespace aerolith {

/// Sets the progress total of `job` to the table's estimated row count, taken from statistics or else extrapolated from
/// a scan of part of the table.
void set_estimated_row_total(const RelationDescriptor& table, const Catalog& catalog,
                             NodeStorage& storage, CancelToken& cancel, Job& job);

/// Like run_as_job(), for work whose progress is measured in rows of `table`.
Status run_as_table_job(std::string kind, std::string target, const RelationDescriptor& table,
                        StatementContext& context, const std::function<Status(Job&)>& work);

}  // namespace aerolith
