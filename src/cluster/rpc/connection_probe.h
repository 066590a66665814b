#pragma once

#include <cstdint>
#include <utility>

namespace aerolith {

/// Decides when to ping over one connection, and measures how long the peer takes to respond. Time is counted in calls
/// of poll(), so a stall of this node does not count against the peer. Not thread-safe.
class ConnectionProbe {
  public:
    /// Makes the next poll() return true, unless a ping is still unanswered.
    void request() { is_requested_ = true; }

    /// Returns whether to send a ping now. `last_contact` is any value that changes when bytes arrive.
    /// `expects_bytes` means that this node relies on the connection, so that one silent interval calls for a ping.
    bool poll(std::int64_t last_contact, bool expects_bytes) {
        const bool is_requested = std::exchange(is_requested_, false);
        if (std::exchange(last_contact_, last_contact) != last_contact) {
            silent_ = unanswered_ = 0;
            is_waiting_ = false;
        } else {
            ++silent_;
            if (is_waiting_) ++unanswered_;
        }
        if (is_waiting_) return false;
        is_waiting_ = is_requested || (expects_bytes && silent_ > 0);
        return is_waiting_;
    }

    /// Returns the number of intervals in which nothing has arrived.
    std::int64_t silent_intervals() const { return silent_; }
    /// Like silent_intervals(), but counts only those after a ping.
    std::int64_t unanswered_intervals() const { return unanswered_; }

  private:
    std::int64_t last_contact_ = 0;
    std::int64_t silent_ = 0, unanswered_ = 0;
    bool is_requested_ = false, is_waiting_ = false;
};

}  // namespace aerolith
