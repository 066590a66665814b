#pragma once

#include <algorithm>

#include "cluster/raft/raft_core.h"
#include "runtime/random.h"

namespace aerolith {

/// Determines when a replica may tick its Raft core, which can start an election, and when it may vote. Times are
/// monotonic nanoseconds. Not thread-safe.
class ElectionTimers {
  public:
    explicit ElectionTimers(const RaftOptions& options)
        : timeout_(nanos(options.election_timeout)), heartbeat_(nanos(options.heartbeat)) {}

    void set_core_deadline(RaftMillis timer) { core_deadline_ = nanos(timer); }
    /// Returns when the core has asked to be ticked, or later after a slow write.
    std::int64_t next_tick() const { return std::max(core_deadline_, tick_from_); }

    /// Withholds votes for an election timeout if the replica `may_have_followed` a leader before its restart.
    void start(std::int64_t now, bool may_have_followed) {
        votes_from_ = may_have_followed ? now + timeout_ : now;
    }
    /// Records a message from the leader, and withholds votes until its lease has expired.
    void record_leader_contact(std::int64_t now) {
        leader_contact_at_ = now;
        votes_from_ = now + timeout_;
    }
    /// Stops treating the leader as alive. Does not affect may_vote().
    void clear_leader_contact() { leader_contact_at_ = kNever; }
    std::int64_t leader_contact_at() const { return leader_contact_at_; }
    bool may_vote(std::int64_t now) const { return now >= votes_from_; }

    void begin_write(std::int64_t now) { writing_since_ = now; }
    /// Records the end of a log write. If persisting a vote is slow here, it is probably slow on the other nodes too,
    /// so the election timeout is extended by a random amount. Otherwise no election would ever finish.
    void end_write(std::int64_t now, bool is_for_election, Random& random) {
        write_nanos_ = now - writing_since_;
        if (is_for_election && write_nanos_ >= heartbeat_)
            postpone(now + 2 * write_nanos_, 4 * write_nanos_, random);
    }
    void begin_leading(std::int64_t now) { led_from_ = now; }
    /// Returns whether followers may still be writing the first entry since begin_leading().
    bool is_new_leader(std::int64_t now) const { return now < led_from_ + 4 * write_nanos_; }

  private:
    static constexpr std::int64_t kNever = INT64_MIN / 2;

    void postpone(std::int64_t earliest, std::int64_t spread, Random& random) {
        tick_from_ = earliest +
                     static_cast<std::int64_t>(random.next() % static_cast<std::uint64_t>(spread));
    }

    const std::int64_t timeout_;
    const std::int64_t heartbeat_;
    std::int64_t core_deadline_ = 0;
    std::int64_t tick_from_ = 0;
    std::int64_t votes_from_ = 0;
    std::int64_t leader_contact_at_ = kNever;
    std::int64_t writing_since_ = 0;
    std::int64_t write_nanos_ = 0;  // duration of the last write
    std::int64_t led_from_ = 0;
};

}  // namespace aerolith
