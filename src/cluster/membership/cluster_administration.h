#pragma once

#include "cluster/membership/cluster_membership.h"
#include "cluster/shards/shard_map.h"

namespace aerolith {

/// Implements operator commands on the cluster. Works on any node: requests are forwarded to the current leader and
/// retried if leadership changes. All methods may block.
///
/// If a change needs approvals (governance.h), its method first records that of this node. It fails with 55000 if more
/// are needed, and with 42501 if the caller is not this node's operator.
class ClusterAdministration {
  public:
    ClusterAdministration(ReplicaGroups& groups, ClusterMembership& membership,
                          Governance& governance, bool is_operator)
        : groups_(groups),
          replica_(groups.system()),
          membership_(membership),
          governance_(governance),
          is_operator_(is_operator) {}

    Result<std::vector<ChangeProposal>> proposals() const { return governance_.proposals(); }
    /// Records this node's approval of a proposal, and starts the change if it has enough. Returns the number of missing
    /// approvals. Fails with 42704 if there is no such proposal, with 42501, and like the method for the change.
    Result<std::size_t> approve(std::string_view id, CancelToken* cancel);
    /// Withdraws this node's approval of a proposal. Fails with 42704 if there is no such proposal, and with 42501.
    Status withdraw_approval(std::string_view id, CancelToken* cancel);

    /// Transfers leadership of the system group to `node`. Returns whether the node became the leader within 5 s. Fails
    /// with 22023 if the node does not exist.
    Result<bool> transfer_leadership(RaftNode node, CancelToken* cancel) {
        return transfer_leadership(kSystemGroup, node, cancel);
    }
    /// Transfers leadership of Raft group `group` to `node`. Returns whether the node became the leader within 5 s.
    /// Fails with 22023 if the node or the group does not exist, and with 55000 if the node is draining, quarantined or
    /// proven faulty.
    Result<bool> transfer_leadership(std::uint64_t group, RaftNode node, CancelToken* cancel);
    /// Marks the node as draining until resume_node(): it gives up all leaderships and rejects new clients. Returns
    /// whether it gave them up within 10 s. Fails with 55000 if no other node could lead.
    Result<bool> drain_node(RaftNode node, CancelToken* cancel);
    /// Ends draining, and cancels remove_node().
    Status resume_node(RaftNode node, CancelToken* cancel);
    /// Makes the other nodes reject the node's messages until end_quarantine(). Fails with 55000 if the remaining
    /// voters would not form a quorum.
    Status quarantine_node(RaftNode node, CancelToken* cancel);
    Status end_quarantine(RaftNode node, CancelToken* cancel);
    /// Applies `changes` to the node's labels and keeps its other labels; see node_labels.h.
    Status label_node(RaftNode node, const NodeLabels& changes, CancelToken* cancel);
    /// Records `key` as the node's public key, after which the other nodes reject its former key. Fails with 0A000 in
    /// byzantine mode, 22023 if the node does not exist, and 55000 if it is proven faulty or another node is not
    /// connected.
    Status replace_key(RaftNode node, const PublicKey& key, CancelToken* cancel);
    /// Switches the cluster to another replication mode. All nodes restart, this one within a second of the return.
    /// Returns false if `mode` is already in use. Fails with 22023 for an unknown mode, 55000 if a node is not
    /// connected, and 0A000 if the current mode is "unsigned".
    Result<bool> set_replication(std::string_view mode, CancelToken* cancel);
    /// Raises the cluster version to the newest that this binary supports; see cluster_version.h. Fails with 55000
    /// unless all nodes support that version.
    Status upgrade(CancelToken* cancel);
    /// Receives a sentence about the progress of a long command.
    using Progress = std::function<void(const std::string&)>;
    /// Starts to decommission the node, unless that has been done, and waits until its groups have moved and it has been
    /// removed. The work continues if this call is cancelled or its node fails; resume_node() cancels it. Fails with
    /// 22023 if the node has never existed, and with 55000 as ClusterHealth::check_decommission() does or if the work
    /// is cancelled.
    Status remove_node(RaftNode node, CancelToken* cancel, const Progress& progress);
    /// Like ClusterHealth::check_stop(), but gives lagging nodes a moment to catch up. Fails with 22023 if the node has
    /// never existed.
    Status check_stop(RaftNode node, CancelToken* cancel);
    /// Transfers all of this node's leaderships before a shutdown, so that clients need not wait for an election. Waits
    /// at most 2 s. Returns the new leader of the system group, or 0 if this node was not its leader or no other node
    /// took over.
    RaftNode step_down();

  private:
    /// Sends a request to the given leader of the system group. ask_leader() retries it after transient errors.
    using Ask = std::function<Status(RaftNode leader)>;

    /// Returns the log entry that would make a change in the given state.
    using EntryIn = std::function<Result<std::string>(const GovernedState&)>;

    /// Records this node's approval if the entry needs it. Succeeds if the leader may log the entry.
    Status require_approvals(const EntryIn& entry, CancelToken* cancel);
    /// Logs this node's approval of a proposal or its withdrawal, and returns the proposed change.
    Result<ClusterChange> answer_proposal(std::string_view id, bool withdraws, CancelToken* cancel);
    Status carry_out(const ClusterChange& change, CancelToken* cancel);
    bool is_gone(RaftNode node) const;
    Result<bool> await_leader(std::uint64_t group, RaftNode node, CancelToken* cancel);
    Status await_removal(RaftNode node, CancelToken* cancel, const Progress& progress);
    std::size_t count_led(RaftNode node) const;
    Status ask_leader(const Ask& ask, Deadline deadline, CancelToken* cancel);
    Status stand(RaftNode node, AdminStateChange change, CancelToken* cancel);

    ReplicaGroups& groups_;
    RaftReplica& replica_;  // the system group's replica
    ClusterMembership& membership_;
    Governance& governance_;
    const bool is_operator_;
};

}  // namespace aerolith
