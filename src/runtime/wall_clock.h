#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>

namespace aerolith {

/// The time of day of a node, protected from a wrong clock of the operating system. Commit timestamps never go back, so
/// one reading in the future would otherwise affect all later commits; it would also expire rows and history early.
///
/// The time is the monotonic clock plus an *epoch*. The node's own epoch follows a jump of the operating system's clock
/// only slowly. If the own epochs of most nodes differ from it, their median is used instead, as in the Berkeley
/// algorithm (Gusella and Zatti, 1989). Nodes exchange only their own epochs, so a correction cannot sustain itself.
///
/// All times are in nanoseconds; `now` is the monotonic clock. Thread-safe.
class WallClock {
  public:
    /// Clocks that differ by no more than this agree.
    static constexpr std::int64_t kTolerance = 500'000'000;
    /// A jump is followed at a tenth of the elapsed time, and is accepted once it has lasted this long.
    static constexpr std::int64_t kAcceptJumpAfter = 600'000'000'000;

    /// `system_epoch` is the operating system's time of day minus the monotonic clock.
    explicit WallClock(std::int64_t system_epoch)
        : epoch_(system_epoch),
          system_(system_epoch),
          own_(system_epoch),
          majority_(system_epoch) {}

    /// Returns the time since 1970-01-01 UTC that the node uses.
    std::int64_t time(std::int64_t now) const {
        return now + epoch_.load(std::memory_order_relaxed);
    }
    /// Returns the time to report to other nodes.
    std::int64_t own_time(std::int64_t now) const;
    /// Returns by how much the operating system's clock is ahead of the majority, or of time() if there are no peers.
    std::int64_t offset() const;

    /// Records a reading of the operating system's clock. Call about once a second.
    void observe_system(std::int64_t system_epoch, std::int64_t now);
    /// Records that the own_time() of `peer` was `time` at some point between `sent` and `now`. Ignores impossible values.
    void observe_peer(std::uint64_t peer, std::int64_t time, std::int64_t sent, std::int64_t now);
    /// Records that `time` is in the past. A peer whose time is earlier then wins no tie.
    void observe_past(std::int64_t time);

  private:
    /// The bounds of a peer's own epoch, relative to this node's monotonic clock.
    struct PeerEpoch {
        std::int64_t low = 0, high = 0, observed_at = 0;
    };

    /// REQUIRES: mutex_ is held.
    void choose_epoch(std::int64_t now);

    std::atomic<std::int64_t> epoch_;
    mutable std::mutex mutex_;  // guards the following members
    std::int64_t system_, own_, majority_;
    std::int64_t observed_at_ = 0, past_ = 0;
    std::optional<std::int64_t> jumped_at_;  // since when system_ has disagreed with own_
    std::map<std::uint64_t, PeerEpoch> peers_;
    bool has_had_majority_ = false;
};

/// Returns the clock behind system_clock().wall_micros().
WallClock& wall_clock();
/// Passes the operating system's clock to wall_clock().observe_system().
void observe_system_clock();

}  // namespace aerolith
