#pragma once

#include <atomic>

#include "executor/context.h"
#include "runtime/worker_pool.h"

namespace aerolith {

/// For work that has no plan: calls `work(thread, part)` for each part, on so many of the pool's
/// threads at a time, and waits for them. `stop` is set when one has failed, whose error it gives.
Status run_parts_on(WorkerPool& pool, std::size_t threads, std::size_t parts, StatementUse& use,
                    std::atomic<bool>& stop,
                    const std::function<Status(std::size_t thread, std::size_t part)>& work);

}  // namespace aerolith
