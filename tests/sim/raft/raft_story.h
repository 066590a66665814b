#pragma once

#include "sim/raft/raft_host.h"

namespace aerolith::sim {

/// Simulates a group of three or five nodes under faults that the seed determines. With some seeds, two more
/// nodes join and leave. The faults then stop, and the group must converge.
class RaftStory {
  public:
    explicit RaftStory(std::uint64_t seed, RaftGuards guards = {});

    /// Runs the simulation. Returns a failure description, or an empty string on success.
    std::string run();
    std::size_t acknowledged() const { return checker_.acknowledged_count(); }
    std::size_t terms() const { return checker_.terms_with_leader(); }
    /// Returns a hash of the run, for checking that a seed replays identically.
    std::uint64_t fingerprint() {
        return random_.next() ^ static_cast<std::uint64_t>(clock_.monotonic_nanos());
    }

  private:
    RaftHost& host(RaftNode id) { return *hosts_[id - 1]; }
    RaftHost& some_host() { return host(1 + random_.below(hosts_.size())); }
    /// Returns the node with the highest term among those that consider themselves the leader.
    RaftHost* leader();
    void run_for(std::uint64_t millis);
    void live_through_faults();
    void disturb();
    void disturb_network(std::uint64_t choice);
    void propose();
    void change_members();
    void come_together();
    bool all_voters_reached(RaftIndex index);
    /// Returns the state of every node, for failure reports.
    std::string describe();

    SimClock clock_;
    SeededRandom random_;
    SimScheduler scheduler_;
    SimNetwork network_;
    RaftChecker checker_;
    bool members_change_;
    /// The percentage of disturbances that are leadership transfers or membership changes.
    std::uint64_t handovers_ = 2;
    std::uint64_t member_changes_ = 4;
    std::vector<std::unique_ptr<RaftHost>> hosts_;
    std::uint64_t commands_ = 0;
};

}  // namespace aerolith::sim
