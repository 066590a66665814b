#pragma once

#include "executor/parallel/worker_group.h"
#include "planner/physical/division.h"
#include "session/state/session_context.h"

namespace aerolith {

/// Returns the threads with which a function may work for the session's query.
inline WorkerGroup query_workers(SessionContext& session) {
    const double more = number_setting(session.eval(), "max_parallel_workers_per_gather");
    return {&session.workers(), 1 + static_cast<std::size_t>(more), &session.process().use};
}

}  // namespace aerolith
