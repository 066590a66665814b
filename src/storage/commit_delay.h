#pragma once

#include <algorithm>
#include <cstdint>

namespace aerolith {

/// Whether the log should wait a moment for more commits. Clients that commit one transaction after the other do best in
/// two groups of equal size, of which one works while the other is synced; left alone they fall into a large group and
/// several small ones, and each takes a sync. Times are monotonic nanoseconds.
class CommitDelay {
  public:
    /// `longest` 0: it never waits.
    explicit CommitDelay(std::int64_t longest) : longest_(longest) {}

    /// So many have been answered that waited for the disk.
    void note_batch(std::size_t commits, std::int64_t began, std::int64_t ended) {
        answered_ = commits;
        deadline_ = ended < paused_until_ ? ended : ended + std::min(longest_, ended - began);
    }
    /// How many to wait for, until deadline(), when so many are there.
    std::size_t wanted(std::size_t queued) const { return (queued + answered_ + 1) / 2; }
    std::int64_t deadline() const { return deadline_; }
    /// Where cores are short, who waits loses its own for long: that is to cost a twentieth of the time at most.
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
