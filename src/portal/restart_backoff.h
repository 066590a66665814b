#pragma once

#include <algorithm>

namespace aerolith {

/// Keeps a statement whose provisional snapshots are often outdated from trying them, for exponentially more runs.
class RestartBackoff {
  public:
    /// Returns whether this run should try one.
    bool admits() { return skips_ == 0 || --skips_ == 0; }
    void note_success() { penalty_ /= 2; }
    void note_restart() { skips_ = penalty_ = std::clamp(2 * penalty_, 1, kMaxSkips); }

  private:
    static constexpr int kMaxSkips = 256;

    int penalty_ = 0, skips_ = 0;
};

}  // namespace aerolith
