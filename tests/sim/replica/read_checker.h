#pragma once

#include "sim/replica/replica_node.h"

namespace aerolith::sim {

/// Checks that reads are linearizable on nodes that consider themselves the leader. Each read waits until a
/// quorum has confirmed the leadership, and must then see all writes that were acknowledged before it began.
class ReadChecker {
  public:
    /// If false, reads skip the confirmation, so some will be stale.
    bool waits = true;

    /// Continues the node's read, or begins a new one. Returns a failure description, or an empty string.
    std::string look(ReplicaNode& node, std::int64_t now, Timestamp newest_acknowledged) {
        const RaftReplica& replica = node.replica();
        const Leadership leadership = replica.leadership();
        const bool leads = leadership.leader == node.id();
        Read& read = reads_[node.id()];
        if (leads && read.term == leadership.term) {
            const Timestamp visible = replica.visible();
            if (waits && !replica.is_followed_since(read.term, read.begun)) return {};
            if (visible < read.acknowledged)
                return fmt::format("node {} shows {} to a read that begins after {}", node.id(),
                                   visible.value, read.acknowledged.value);
            without_lease_ += !replica.holds_lease(read.term);
        }
        read = {leads ? leadership.term : 0, now, newest_acknowledged};
        return {};
    }
    /// Returns the number of reads that completed while their node held no lease.
    std::size_t without_lease() const { return without_lease_; }

  private:
    struct Read {
        RaftTerm term = 0;
        std::int64_t begun = 0;
        Timestamp acknowledged;
    };

    std::map<RaftNode, Read> reads_;
    std::size_t without_lease_ = 0;
};

}  // namespace aerolith::sim
