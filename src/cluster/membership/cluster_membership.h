#pragma once

#include "cluster/groups/member_changes.h"
#include "cluster/groups/replica_groups.h"
#include "cluster/membership/governance.h"
#include "cluster/membership/node_admin_state.h"
#include "cluster/membership/node_identity.h"
#include "cluster/membership/node_labels.h"
#include "cluster/membership/peer_claims.h"
#include "cluster/membership/replication_mode_change.h"
#include "cluster/rpc/peer_network.h"
#include "cluster/state/member_keys.h"
#include "runtime/jobs.h"

namespace aerolith {

// The kind of a membership request between nodes. A request is kind(u8) followed by:
//   kState                    see snapshot_transfer.h, also for the response
//   kJoin                     address(u32 size, bytes) begins_empty(u8) labels(u32 size, bytes),
//                             and in byzantine mode the Approve entry for the address
//   kHandOver                 node(u64)
//   kSetAdminStateRequest     node(u64) change(u8)
//   kTransferGroupLeadership  group(u64) node(u64)
//   kConfirmRelease           group(u64) node(u64)
//   kAdminStates              nothing; response: applied_index(u64) { node(u64) admin_state(u8) }*
//   kLabel                    node(u64) changes(u32 size, bytes)
//   kUpgrade                  unused(u64)
//   kReplicate                replication_mode(u8)
//   kPersistModeChange        the fields of a ReplicationModeChange
//   kMembers                  nothing; response: { node(u64) address(u32 size, bytes) }*
//   kReplaceKey               node(u64) public_key(32 bytes)
//   kApprove                  an Approve entry
// All other responses are empty.
enum class MemberRequest : std::uint8_t {
    kState = 1,
    kJoin = 2,
    kHandOver = 4,
    kSetAdminStateRequest = 5,
    kTransferGroupLeadership = 6,
    kAdminStates = 7,
    kLabel = 8,
    kUpgrade = 9,
    kReplicate = 10,
    kPersistModeChange = 11,
    kMembers = 12,  ///< requests the id and address of each cluster member known to the receiver
    /// Fails unless the group has committed a configuration without the voter
    kConfirmRelease = 13,
    kReplaceKey = 14,
    kApprove = 15,
};

struct ClusterHealth;

/// The state of a node's replicas, as the node has last reported it.
struct NodeProgress {
    bool is_caught_up = false;  ///< in the system group's log
    /// The groups for which the node needs a snapshot, and those of which it is a witness.
    std::set<std::uint64_t> suspended_groups{}, witnessed_groups{};
    bool is_missing = false;  ///< see NodeHealth
};

/// Callbacks through which ClusterMembership uses the rest of the server.
struct MembershipHost {
    using Dial = std::function<void(const AddressBook&)>;
    using Report = std::function<void(Severity, const std::string&)>;

    Dial dial;
    Report report;
    std::function<NodeProgress(RaftNode)> progress_of;
    /// Returns whether the node has announced its shutdown.
    std::function<bool(RaftNode)> is_shutting_down;
    /// Restarts the node in another replication mode. Called repeatedly until the restart happens.
    std::function<void(const Replication&)> change_replication = [](const Replication&) {};
    /// Records the applied cluster version in the data directory. Called again if it fails.
    std::function<Status(std::uint32_t)> record_version;
    /// Returns this node's own key, or the key with which another node has authenticated its connection.
    std::function<std::optional<PublicKey>(RaftNode)> key_of;
    /// Makes this node accept no other keys for these nodes. Called when the recorded keys have changed.
    std::function<void(const MemberKeys&)> pin_keys = [](const MemberKeys&) {};
};

/// Maintains the list of cluster members, with their addresses and keys. A new node sends a join request; the leader
/// records it in the log and later promotes it to voter; every node connects to all recorded members. Also serves
/// snapshot requests from other nodes. Thread-safe.
class ClusterMembership final : public PeerHandler {
  public:
    ClusterMembership(NodeConfiguration configuration, ReplicaGroups& groups, MvccStore& store,
                      PeerNetwork& network, Governance& governance, MembershipHost host);

    /// Returns whether this node may take part in consensus. A node that starts empty may do so only after the leader
    /// has admitted it, because it may have lost votes and entries that it acknowledged under the same id.
    bool admitted() const { return admitted_.load(); }

    /// Runs one round of periodic membership work. May block on calls to other nodes.
    void run();
    /// Returns the cluster's nodes and their addresses, according to this node's applied state.
    Result<AddressBook> members() const;
    /// Returns whether `node` is the id of a removed node.
    Result<bool> was_removed(RaftNode node) const;
    /// Fails with 22023 unless the node is a member according to this node's applied state.
    Status check_known(RaftNode node) const;
    /// Returns whether the node is in the local Raft configuration of any group. If `except_system_group` is set, ignores the
    /// system group.
    bool in_any_group(RaftNode node, bool except_system_group = false) const;
    /// Returns this node's view of all nodes and groups; see cluster_health.h. Calls no other node.
    Result<ClusterHealth> health() const;
    /// Returns the members that are being decommissioned.
    std::set<RaftNode> leaving_nodes() const;
    /// Removes a leaving node permanently, once the leader of each group has confirmed that the group does not need it.
    /// Fails with 57P03 until then, and if this node is not the leader.
    Status remove(RaftNode node);
    /// Asks `leader` to start transferring leadership of Raft group `group` to `to`, or to the most up-to-date voter if
    /// `to` is 0. Fails with 57P03 if `leader` does not lead the group.
    Status request_leadership_transfer(std::uint64_t group, RaftNode leader, RaftNode to,
                                       Deadline deadline, CancelToken* cancel);
    /// Asks `leader` to change a node's administrative state. Fails with 57P03 if it is not the leader, and with 55000
    /// if no eligible leader or no quorum would remain, or as ClusterHealth::check_decommission() does.
    Status request_admin_state_change(RaftNode leader, RaftNode node, AdminStateChange change,
                                      Deadline deadline, CancelToken* cancel);
    /// Fails with 55000 if the voters reachable from this node would not form a quorum without `node`.
    Status check_quarantine(RaftNode node) const;
    /// Returns the node's administrative state, as applied on this node.
    NodeAdminState standing(RaftNode node) const;
    /// Asks `leader` to change a node's labels. Fails with 57P03 if it is not the leader.
    Status request_label_change(RaftNode leader, RaftNode node, const NodeLabels& changes,
                                Deadline deadline, CancelToken* cancel);
    /// Asks `leader` to replace a member's recorded key. Fails with 57P03 if it is not the leader, and like
    /// ClusterAdministration::replace_key().
    Status request_key_change(RaftNode leader, RaftNode node, const PublicKey& key,
                              Deadline deadline, CancelToken* cancel);
    /// Returns the labels of every node of the cluster, according to this node's applied state.
    Result<LabelsOfNodes> labels() const;
    /// Returns the cluster version, as applied on this node; see cluster_version.h.
    Result<std::uint32_t> version() const;
    /// Returns the cluster version that the data directory records; it follows version() shortly.
    std::uint32_t recorded_version() const { return recorded_version_; }
    /// Fails with 55000 if a node is not connected or does not support the newest cluster version.
    Status check_upgrade() const;
    /// Asks `leader` to raise the cluster version to the newest. Fails with 57P03 if it is not the leader.
    Status request_upgrade(RaftNode leader, Deadline deadline, CancelToken* cancel);
    /// Asks `leader` to change the replication mode. Fails with 57P03 if it is not the leader, and with 55000 if a node
    /// is not connected.
    Status request_replication_change(RaftNode leader, ReplicationMode mode, Deadline deadline,
                                      CancelToken* cancel);
    PeerClaims& peer_claims() { return peer_claims_; }
    /// Returns false if the node is draining, quarantined or proven faulty, and so should not be a leader.
    bool may_lead(RaftNode node) const;
    /// Returns a connected voter that may take over the leadership of `replica`, or 0 to leave the choice to Raft.
    RaftNode successor(const RaftReplica& replica) const;
    /// Returns the peers whose connections this node rejects, with the reason for each.
    PeerRefusals refusals() const;
    /// Sends one snapshot transfer request to a node and returns the response; see snapshot_transfer.h.
    Result<std::string> fetch_state(RaftNode from, std::string_view request);

    void received(RaftNode, std::string_view) override {}
    Result<std::string> called(RaftNode from, std::string_view request,
                               CancelToken& cancel) override;
    void disconnected(RaftNode) override {}

  private:
    bool leads() const;
    /// Returns which nodes need which group's log.
    Result<MemberPlan> member_plan() const;
    void dial(const AddressBook& members);
    /// Pins the recorded keys, and flushes the store when the members or their keys change. A restarted node must know
    /// its peers, and cannot learn them from the log until a quorum has responded.
    void keep(const AddressBook& members);
    Status join(const AddressBook& members);
    /// Fetches the member list from `peer`. A joining node needs it if it only knows one follower.
    void learn_members(RaftNode peer);
    /// Logs the node's address, and its key unless one is recorded.
    Status write_down(RaftNode node, const std::string& address);
    static Error removed_before(RaftNode node);
    static Error not_leader_error();
    static Error another_change();
    void report_entering(const Status& entered);
    /// Sends a request whose response is empty.
    Status ask(RaftNode node, std::string request, Deadline deadline,
               CancelToken* cancel = nullptr);
    // Request handlers that run on the leader.
    Status take_in(RaftNode node, const std::string& address, bool begins_empty,
                   const NodeLabels& labels, std::string_view approval);
    /// Fails with 55006 if `node` may have voted, and so must not join without its data. Needs no leader.
    Status check_may_begin_empty(RaftNode node) const;
    Status check_released(RaftNode node);
    /// Runs on the leader of `group`.
    Status confirm_release(std::uint64_t group, RaftNode node) const;
    Status check_change(RaftNode node, AdminStateChange change) const;
    Status hand_over(std::uint64_t group, RaftNode to, CancelToken* cancel);
    Status stand(RaftNode node, AdminStateChange change);
    Status label(RaftNode node, const NodeLabels& changes);
    Status upgrade();
    Status replicate(ReplicationMode mode);
    Status change_replication(ReplicationMode mode);
    Status check_all_connected() const;
    /// Waits until this node has applied the replication mode change, then makes it durable. Runs on every node.
    Status persist_mode_change(const ReplicationModeChange& order);
    std::optional<Replication> next_replication() const;
    void follow_replication();
    Status write_labels(RaftNode node, const NodeLabels& changes);
    Status check_drain(RaftNode node) const;
    std::vector<RaftNode> reachable_voters() const;
    /// Updates the progress of the background job of kind "joining", which lasts until a new node is a voter or
    /// standby in all of its Raft groups.
    void follow_joining(const AddressBook& members);
    // The administrative states that a peer has applied as of log index `index`. A node that was offline while a
    // quarantine ended learns of the end this way.
    struct ReportedAdminStates {
        RaftIndex index = 0;
        NodeAdminStates standings;
    };
    void recheck_quarantines();
    bool has_ended(RaftNode node) const;
    Result<std::string> encode_admin_states() const;
    Result<ReportedAdminStates> fetch_admin_states(RaftNode other) const;
    /// Makes one step to bring the configuration of a group that this node leads in line with the member list.
    void reconcile(RaftReplica& replica, const MemberPlan& plan);
    bool may_let_go(const RaftReplica& replica, RaftNode node) const;

    const NodeConfiguration configuration_;
    ReplicaGroups& groups_;
    RaftReplica& replica_;  // the system group's replica
    MvccStore& store_;
    PeerNetwork& network_;
    Governance& governance_;
    const MembershipHost host_;
    std::atomic<std::uint32_t> recorded_version_ = 0;
    std::string reported_;
    // When to report that joining is overdue; never, unless attempts to join fail
    Deadline joining_is_late_;
    std::atomic<bool> admitted_;
    std::optional<Job> joining_;
    AddressBook dialled_;
    std::map<RaftNode, AddressBook> announced_;  // the members that each peer has reported
    AddressBook kept_;
    MemberKeys pinned_keys_;
    bool needs_flush_ = false;
    // Serializes membership changes, because each must count the voters that would remain.
    std::atomic<bool> deciding_ = false;
    std::int64_t led_at_ = 0;  // when a leader was last known
    /// Guards ended_: the nodes whose quarantine has ended according to peers, in log entries that this node has not
    /// applied yet.
    mutable std::mutex ended_mutex_;
    std::set<RaftNode> ended_;  // under ended_mutex_
    RaftIndex ended_at_ = 0;    // under ended_mutex_
    MemberChanges changes_;
    mutable std::mutex followed_mutex_;
    MemberPlan followed_;  // the last plan whose changes have been requested; under followed_mutex_
    PeerClaims peer_claims_;
    bool is_to_change_ = false;
};

}  // namespace aerolith
