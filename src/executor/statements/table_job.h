#pragma once

#include "executor/statements/statement_context.h"
#include "runtime/jobs.h"

namespace aerolith {

/// Gives a job that counts the table's rows its total: what the statistics say, or else what a part of
/// the rows lets expect.
void expect_rows_of(const RelationDescriptor& table, const Catalog& catalog, NodeStorage& storage,
                    CancelToken& cancel, Job& job);

/// run_as_job() for work that counts the table's rows.
Status run_as_table_job(std::string kind, std::string target, const RelationDescriptor& table,
                        StatementContext& context, const std::function<Status(Job&)>& work);

}  // namespace aerolith
