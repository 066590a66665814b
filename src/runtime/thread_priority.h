#pragma once

#include <functional>
#include <thread>

namespace aerolith {

/// Makes the calling thread run only on cores that other threads leave idle (SCHED_IDLE). An unprivileged process cannot
/// undo this.
void lower_thread_priority();

/// Starts a thread with normal priority. A std::thread would inherit the priority of the caller, so code that a
/// statement can reach uses this function.
std::thread start_thread(std::function<void()> body);

}  // namespace aerolith
