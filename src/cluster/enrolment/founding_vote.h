#pragma once

#include <mutex>

#include "cluster/enrolment/join_token.h"
#include "runtime/disk.h"

namespace aerolith {

/// A new node's part in choosing the one founder among nodes that start together. A node votes for one ballot at a
/// time, durably, and withdraws its vote only after the candidate has reported that it has given that ballot up. A
/// candidate needs the vote of every node that it sees, and of at least as many as it expects. Two founders would thus
/// need disjoint sets of voters. Thread-safe.
class FoundingVote {
  public:
    /// `self.ballot` is the content of `file`, in which the vote is stored.
    FoundingVote(Disk& disk, std::string file, WaitingNode self)
        : disk_(disk), file_(std::move(file)), self_(std::move(self)) {}

    /// Votes for the request's ballot, if it has one and this node is free to. Returns the reply.
    Result<WaitingNode> answer(const JoinRequest& request);
    /// Starts a round, and returns the request to send to all addresses.
    JoinRequest begin_round();
    /// Ends the round. `nodes` are the replies, and `is_complete` specifies whether every address has sent one. Succeeds
    /// if this node must found the cluster. Otherwise fails with 57P03 and the reason to wait, or with a permanent error.
    Status end_round(std::vector<WaitingNode> nodes, bool is_complete);

  private:
    /// Fails as end_round() does, unless this node is the one of `nodes` that should be the founder.
    Status check_candidacy(const std::vector<WaitingNode>& nodes, bool is_complete) const;
    /// The following require mutex_.
    Status vote(std::string ballot);
    bool is_candidate() const;

    Disk& disk_;
    const std::string file_;
    std::mutex mutex_;
    WaitingNode self_;      // under mutex_
    std::string at_begin_;  // self_.ballot when the round began; under mutex_
};

}  // namespace aerolith
