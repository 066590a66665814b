#pragma once

#include "copy/copy_writer.h"
#include "ddl/statement_context.h"
#include "runtime/jobs.h"

namespace aerolith {

/// Runs COPY TO of a large table in parallel: workers scan and encode one key range at a time, and the calling thread
/// sends the ranges in order. Returns false, without writing anything, if the table is too small or the plan cannot be
/// divided.
Result<bool> copy_to_in_parallel(const PhysicalNode& plan, StatementContext& session,
                                 ExecContext& context, CopyWriter& writer, Job& job);

}  // namespace aerolith
