#pragma once

#include <algorithm>
#include <cstdint>

namespace aerolith {

/// The group commit policy: decides how long the log writer waits for more commits before it syncs. Clients that commit
/// in a loop reach the highest throughput in two groups of equal size, where one works while the other is synced.
/// Without a delay they split into one large and several small groups, each of which costs a sync. Times are monotonic
/// nanoseconds.
class CommitDelay {
  public:
    /// `longest` is the maximum delay; 0 disables waiting.
    explicit CommitDelay(std::int64_t longest) : longest_(longest) {}

    /// Records a log write from `began` to `ended` that acknowledged `commits` synchronous commits.
    void note_batch(std::size_t commits, std::int64_t began, std::int64_t ended) {
        answered_ = commits;
        deadline_ = ended < paused_until_ ? ended : ended + std::min(longest_, ended - began);
    }
    /// Returns the number of commits that the log writer should collect before it syncs, given that `queued` commits
    /// are already queued. The wait ends at deadline() at the latest.
    std::size_t wanted(std::size_t queued) const { return (queued + answered_ + 1) / 2; }
    std::int64_t deadline() const { return deadline_; }
    /// Records that a wait for more commits ended at time `ended`. On an overloaded machine a waiting thread can be
    /// descheduled far past the deadline. Waiting is then suspended, so that such overruns cost at most 5% of the time.
    void note_wait(std::int64_t ended) {
        constexpr std::int64_t kPausePerOverrun = 20;
        if (const std::int64_t overrun = ended - deadline_; overrun > 4 * longest_)
            paused_until_ = ended + kPausePerOverrun * overrun;
    }

  private:
    const std::int64_t longest_;
    std::size_t answered_ = 0;
    std::int64_t deadline_ = 0, paused_until_ = 0;
};

}  // namespace aerolith
