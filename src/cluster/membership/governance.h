#pragma once

#include "cluster/membership/node_identity.h"
#include "cluster/replica/raft_replica.h"
#include "cluster/rpc/peer_network.h"
#include "cluster/state/governed_state.h"

namespace aerolith {

/// A change that has not been made yet, as aerolith.proposals shows it.
struct ChangeProposal {
    ClusterChange change;
    std::set<RaftNode> approved_by;
    std::size_t needed = 0;
    std::int64_t proposed_at = 0;  ///< microseconds since 1970
};

/// Signs this node's approvals of cluster changes, and keeps a leader from logging changes that lack approvals; see
/// docs/operations/governance.md. The replicas enforce the rules in GovernedState. Thread-safe.
class Governance {
  public:
    /// The arguments, except the configuration, must outlive this object.
    Governance(const NodeConfiguration& configuration, RaftReplica& system, MvccStore& store,
               PeerNetwork& network, Clock& clock)
        : configured_peers_(configuration.peers),
          replica_(system),
          store_(store),
          network_(network),
          clock_(clock) {}

    Result<GovernedState> state() const { return GovernedState::read(store_); }
    /// Returns the changes that have an approval, and the admissions that nodes have requested from this node.
    Result<std::vector<ChangeProposal>> proposals() const;
    /// Returns the error 55000 that tells the operators how to approve the change.
    static Error lacks_approvals(const GovernedState& state, const ClusterChange& change);

    /// Has `leader` log this node's approval or its withdrawal, and waits until this node has applied it. Fails with 57P03
    /// if the caller should read the state again and retry.
    Status approve(RaftNode leader, const GovernedState& state, const ClusterChange& change,
                   bool withdraws, CancelToken* cancel);
    /// Approves the admission of the nodes that this node's node.conf lists as peers. Call periodically. May block.
    Status approve_configured_peers();
    /// Returns the entry that approves this node's new address, or an empty string outside byzantine mode.
    Result<std::string> approve_own_address(const std::string& address) const;

    /// Returns the labels with which a new node joins: its own, and those of the member that it replaces. Fails with
    /// 55000 if it cannot replace the node that kReplacesLabel names.
    Result<NodeLabels> labels_of_applicant(RaftNode node, NodeLabels labels) const;
    /// Lists a request to join among the proposals() for a minute, unless `node` is known or needs no approval.
    Status note_join_request(RaftNode node, const std::string& address, const NodeLabels& labels,
                             const std::optional<PublicKey>& key);
    /// On the leader, fails with 55000 unless the node may join, and logs `approval` if a member has moved. Returns
    /// whether the node may set its labels. REQUIRES: note_join_request() has been called if the node is new.
    Result<bool> authorize_join(RaftNode node, const std::string& address,
                                std::string_view approval);
    /// On the leader, logs an Approve entry of any node. Fails with 57P03 if it is outdated, and 08P01 if it is invalid.
    Status log_approval(std::string_view entry);
    /// On the leader, logs a change and waits until it is applied. Fails with 55000 if it lacks approvals.
    Status log_change(std::string entry);
    /// In byzantine mode, fails with 57P03 if `peer` has recently requested a transfer of the group's leadership.
    Status limit_transfers(RaftNode peer, std::uint64_t group);

  private:
    struct Applicant {
        ClusterChange admission;
        std::int64_t since = 0;
        Deadline expires;
    };

    bool is_byzantine_mode() const { return replica_.replication() == ReplicationMode::kByzantine; }
    /// Returns the nodes that still wait for their admission.
    std::vector<Applicant> applicants(const GovernedState& state) const;

    const AddressBook configured_peers_;
    RaftReplica& replica_;  // the system group's replica
    MvccStore& store_;
    PeerNetwork& network_;
    Clock& clock_;
    mutable std::mutex mutex_;
    std::map<RaftNode, Applicant> applicants_;                               // under mutex_
    std::map<std::pair<RaftNode, std::uint64_t>, Deadline> next_transfers_;  // under mutex_
};

}  // namespace aerolith
