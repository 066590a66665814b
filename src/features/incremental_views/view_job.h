#pragma once

#include "jobs/durable_job.h"

namespace aerolith {

class SessionContext;
class SessionTransaction;
class StatementRunner;

/// Maintains the incremental view StoredJob::table until it is dropped or gets another owner. Retries after errors; the
/// job's progress is the message of the last one, or empty.
Status maintain_incremental_view(DurableJob& job, SessionContext& session,
                                 SessionTransaction& transaction, StatementRunner& runner);

}  // namespace aerolith
