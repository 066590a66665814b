#pragma once

#include <functional>
#include <thread>

namespace aerolith {

/// Makes the calling thread run only on cores that other threads leave idle (SCHED_IDLE), if may_lower_priority(). A
/// thread that gets no CPU time for 400 ms may hold a mutex, and is raised until it calls this again, if permitted.
void lower_thread_priority();
/// Returns false for some seconds after the threads with idle priority were starved.
bool may_lower_priority();
/// Undoes lower_thread_priority() for all threads, if the process has CAP_SYS_NICE or an RLIMIT_NICE of 20. Otherwise
/// their owners must replace them. REQUIRES: the caller has normal priority.
void restore_thread_priorities();

/// Starts a thread with normal priority. A std::thread would inherit the priority of the caller, so code that a
/// statement can reach uses this function.
std::thread start_thread(std::function<void()> body);

}  // namespace aerolith
