#pragma once

#include "executor/statements/statement_context.h"
#include "runtime/jobs.h"
#include "session/copy/copy_writer.h"

namespace aerolith {

/// COPY TO of a large table: several threads each read and print a part of it at a time, and the
/// caller sends the parts in their order. false: it is not worth it, or the plan cannot be divided;
/// nothing was written then.
Result<bool> copy_in_parts(const PhysicalNode& plan, StatementContext& session,
                           ExecContext& context, CopyWriter& writer, Job& job);

}  // namespace aerolith
