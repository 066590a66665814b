#pragma once

#include "cluster/replica/raft_replica.h"

// Changes of the members and the mode in byzantine mode, with and without the approvals of the operators.
namespace aerolith::sim {

/// Proposes the approvals that `entry` needs in the state of `store`, and then the entry. An entry that loses a race has no
/// effect, so the caller must retry.
void propose_with_approvals(RaftReplica& leader, MvccStore& store, std::string entry);

/// Returns an entry that changes a member, a key or the mode in favour of `liar`.
std::string unapproved_change(RaftNode liar, Random& random);
/// Returns entries that change a label, with the liar's approval and with one that node 1 has withdrawn.
std::vector<std::string> change_with_replayed_approval(const RaftReplica& liar);
/// Makes the leader take the vote of node 1.
void demote_founder(RaftReplica& liar);
/// Returns the change that one of the three lies above has made on a node, or an empty string.
std::string find_unapproved_change(const RaftReplica& replica, MvccStore& store);

}  // namespace aerolith::sim
