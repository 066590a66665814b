#pragma once

namespace aerolith {

/// True while a fiber that has yielded is being re-posted to its executor. The current thread is about to become free
/// to run it, so the executor need not wake another thread, which would move the fiber between cores.
inline thread_local bool is_yielding = false;

}  // namespace aerolith
