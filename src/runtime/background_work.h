#pragma once

namespace aerolith {

/// Marks the calling thread as doing background work for the lifetime of this object, so that maybe_yield() yields the
/// CPU many times per millisecond. Otherwise a thread that a commit depends on could wait for a whole kernel time
/// slice, which is as long as a dozen log syncs.
/// A lower thread priority would have the same effect, but on a busy machine it would starve a thread that holds locks.
/// With this class, a thread that has yielded then runs for at least a quarter of the time that it had to wait.
class BackgroundWork {
  public:
    BackgroundWork() { is_under_way_ = true; }
    ~BackgroundWork() { is_under_way_ = false; }
    BackgroundWork(const BackgroundWork&) = delete;

    /// Yields the CPU if a yield is due. Call it between steps of about a microsecond or less, with no mutex held. Does
    /// nothing on a thread without a BackgroundWork.
    static void maybe_yield();

  private:
    static inline thread_local bool is_under_way_ = false;
};

}  // namespace aerolith
