#pragma once

#include "jobs/durable_job.h"
#include "session/run/statement_runner.h"
#include "session/state/session_context.h"
#include "session/state/session_hooks.h"
#include "session/state/session_transaction.h"

namespace aerolith::ml {

inline constexpr std::string_view kCreateModelJob = "CREATE MODEL";

/// Executes CREATE MODEL, and returns when the model is stored. The job is durable if another session could repeat the
/// statement: it is a READ COMMITTED transaction of its own, in a session without temporary objects.
Result<std::string> execute_create_model(const ast::Statement& statement, std::string_view text,
                                         SessionContext& session, SessionTransaction& transaction,
                                         SessionFeatures& features, UtilityRunner& utilities);

/// Runs the statement of a job again from its beginning, because the snapshot of its training rows is gone.
Status resume_create_model(DurableJob& job, SessionContext& session, SessionFeatures& features,
                           UtilityRunner& utilities);

}  // namespace aerolith::ml
