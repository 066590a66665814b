#pragma once

#include <map>

#include "cluster/raft/raft_core.h"

namespace aerolith::sim {

/// Observes all nodes and reports violations of Raft's safety properties.
class RaftChecker {
  public:
    /// Checks election safety: a term has at most one leader.
    void leads(RaftNode node, RaftTerm term);
    /// Checks log matching: on every node, an index and term identify the same entry with the same preceding
    /// term.
    void appended(RaftNode node, RaftIndex index, const RaftEntry& entry, RaftTerm previous_term);
    /// Checks state machine safety: all nodes apply the same entry at an index, after the same history.
    void applied(RaftNode node, RaftIndex index, const RaftEntry& entry, std::uint64_t history);
    void restored(RaftNode node, RaftIndex index, std::uint64_t history);
    /// Records an entry that was acknowledged to a client, and so must never be lost.
    void acknowledged(RaftIndex index, const RaftEntry& entry);
    void violation(std::string what);

    bool failed() const { return !failure_.empty(); }
    const std::string& failure() const { return failure_; }
    RaftIndex last_acknowledged() const {
        return acknowledged_.empty() ? 0 : acknowledged_.rbegin()->first;
    }
    std::size_t acknowledged_count() const { return acknowledged_.size(); }
    std::size_t terms_with_leader() const { return leader_of_term_.size(); }

  private:
    struct Appended {
        RaftEntry entry;
        RaftTerm previous_term;
    };
    struct Applied {
        RaftEntry entry;
        std::uint64_t history;
    };

    std::map<RaftTerm, RaftNode> leader_of_term_;
    std::map<std::pair<RaftIndex, RaftTerm>, Appended> appended_;
    std::map<RaftIndex, Applied> applied_;
    std::map<RaftIndex, RaftEntry> acknowledged_;
    std::string failure_;
};

}  // namespace aerolith::sim
