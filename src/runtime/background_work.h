#pragma once

namespace aerolith {

/// While it lives its thread offers its core to others many times a millisecond. Else a thread that a commit waits for
/// may stand behind it for a whole slice of the kernel's, which is a dozen syncs of the log. A lower priority would do that
/// too, but on a busy machine it starves a thread that holds locks; this one works for at least a quarter as long as it has waited.
class BackgroundWork {
  public:
    BackgroundWork() { is_under_way_ = true; }
    ~BackgroundWork() { is_under_way_ = false; }
    BackgroundWork(const BackgroundWork&) = delete;

    /// For steps of about a microsecond or less, without a mutex held. It does nothing on other threads.
    static void give_way();

  private:
    static inline thread_local bool is_under_way_ = false;
};

}  // namespace aerolith
