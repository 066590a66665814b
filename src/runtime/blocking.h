#pragma once

#include <atomic>
#include <functional>

#include "runtime/wait.h"

namespace aerolith {

/// Runs a long blocking `call` (such as a compaction or flush) on a new thread and parks the calling fiber, so that its
/// I/O thread stays available. Outside a fiber, runs `call` directly. If `cancel` is cancelled, sets the `cancelled`
/// flag and still waits for `call`, which should then return soon.
void run_blocking(CancelToken* cancel,
                  const std::function<void(std::atomic<bool>& cancelled)>& call);

}  // namespace aerolith
