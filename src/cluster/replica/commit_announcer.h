#pragma once

#include <algorithm>
#include <atomic>
#include <deque>

#include "cluster/raft/raft_types.h"

namespace aerolith {

/// Decides when a leader sends its commit index to the followers.
/// A quiet commit is announced together with the next entry unless a node is waiting for it. That saves a round of
/// messages, signatures and signature checks.
/// Times are monotonic nanoseconds. Used on the replica's thread unless stated otherwise.
class CommitAnnouncer {
  public:
    /// Marks a proposed entry whose commit must be announced at once.
    void add_urgent(RaftIndex index) { urgent_.push_back(index); }
    /// Call before the effects of an entry become visible.
    void begin_apply() { has_unannounced_.store(true); }
    /// Returns whether to announce `applied` now. If so, the caller must do that and call set_announced().
    bool poll(RaftIndex applied, bool leads, std::int64_t now);
    void set_announced(RaftIndex applied) {
        announced_ = applied;
        deadline_ = 0;
    }
    RaftIndex announced() const { return announced_; }
    /// Returns the deadline of the pending announcement, or INT64_MAX.
    std::int64_t due() const { return deadline_ == 0 ? INT64_MAX : deadline_; }
    /// Returns whether other nodes wait for commits, or have done so recently.
    bool is_awaited(std::int64_t now) const {
        return !urgent_.empty() || now < awaited_at_ + kInterestNanos;
    }

    // --- Thread-safe
    /// Ends the delay. Returns whether the caller must wake the replica.
    bool request() { return has_unannounced_.load() && !is_requested_.exchange(true); }
    /// Returns whether the last poll() delayed an announcement.
    bool is_delaying() const { return delayed_until_.load() != 0; }
    /// Returns whether that delay has neither expired nor been ended by request().
    bool is_delaying_at(std::int64_t now) const {
        return now < delayed_until_.load() && !is_requested_.load();
    }

  private:
    /// Maximum delay before followers learn of a commit proposed with ProposeOptions::quiet. kAloneNanos applies
    /// instead if no other node has waited for a commit within kInterestNanos.
    static constexpr std::int64_t kQuietNanos = 10'000'000;
    static constexpr std::int64_t kAloneNanos = 50'000'000;
    static constexpr std::int64_t kInterestNanos = 1'000'000'000;

    RaftIndex announced_ = 0;
    std::deque<RaftIndex> urgent_;
    std::int64_t deadline_ = 0;                // 0 if no announcement is pending
    std::int64_t awaited_at_ = INT64_MIN / 2;  // when another node last waited for a commit
    std::atomic<bool> has_unannounced_{false};
    std::atomic<bool> is_requested_{false};
    std::atomic<std::int64_t> delayed_until_{0};
};

}  // namespace aerolith
