#pragma once

#include <atomic>

#include "executor/context.h"
#include "runtime/worker_pool.h"

namespace aerolith {

/// Calls `work(thread, part)` for each work item number `part` in [0, parts), on up to `threads` pool threads at a
/// time, and waits for the calls. Their resource usage is charged to `use`. On the first failure, sets `stop` and
/// returns that error. For parallel work that has no plan.
Status run_parts_on(WorkerPool& pool, std::size_t threads, std::size_t parts, StatementUse& use,
                    std::atomic<bool>& stop,
                    const std::function<Status(std::size_t thread, std::size_t part)>& work);

}  // namespace aerolith
