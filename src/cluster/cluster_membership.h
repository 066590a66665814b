#pragma once

#include "cluster/groups/member_changes.h"
#include "cluster/groups/replica_groups.h"
#include "cluster/node_identity.h"
#include "cluster/node_labels.h"
#include "cluster/node_standing.h"
#include "cluster/replication_order.h"
#include "cluster/rpc/peer_network.h"
#include "runtime/jobs.h"

namespace aerolith {

//   request = kind(u8) { kState: see state_transfer.h
//                      | kJoin: address(u32 size, bytes) begins empty(u8) labels(u32 size, bytes)
//                      | kRemove: node(u64) | kHandOver: node(u64)
//                      | kStand: node(u64) change(u8) | kHandOverGroup: group(u64) node(u64)
//                      | kStandings: nothing | kLabel: node(u64) changes(u32 size, bytes)
//                      | kUpgrade: nothing(u64) | kReplicate: mode(u8)
//                      | kWriteDownOrder: see encode_order() }
//   answer  = kState: see state_transfer.h | kStandings: applied index(u64) { node(u64)
//             standing(u8) }* | the others: nothing
enum class MemberRequest : std::uint8_t {
    kState = 1,
    kJoin = 2,
    kRemove = 3,
    kHandOver = 4,
    kStand = 5,
    kHandOverGroup = 6,
    kStandings = 7,
    kLabel = 8,
    kUpgrade = 9,
    kReplicate = 10,
    kWriteDownOrder = 11,
    kMembers = 12  ///< number and address of each, as the node has applied it
};

struct MembershipHost {
    using Dial = std::function<void(const AddressBook&)>;
    using Report = std::function<void(Severity, const std::string&)>;

    Dial dial;
    Report report;
    /// Who is to get which log; `nodes` is the membership's to say.
    std::function<LogNeeds()> log_needs;
    MemberChanges::HasWritten has_written;
    /// Has the node begin anew in another mode. Called again and again until it does.
    std::function<void(const Replication&)> change_replication = [](const Replication&) {};
    /// Records the applied cluster version in the data directory. Called again if it fails.
    std::function<Status(std::uint32_t)> record_version;
};

/// Who belongs to the cluster and where: nodes ask to join, the leader writes them down and makes
/// them voters, everybody dials who is written down. Also answers those that need this node's
/// state. Thread-safe.
class ClusterMembership final : public PeerHandler {
  public:
    ClusterMembership(NodeConfiguration configuration, ReplicaGroups& groups, MvccStore& store,
                      PeerNetwork& network, MembershipHost host);

    /// Whether this node may take part in consensus: one that begins with nothing may only once it
    /// has been taken into the cluster, for it may have lost what it has promised under its number.
    bool admitted() const { return admitted_.load(); }

    /// A round of what is due; waits for other nodes.
    void run();
    /// As this node has applied it.
    Result<AddressBook> members() const;
    /// Whether the number was that of a node which has been removed.
    Result<bool> was_removed(RaftNode node) const;
    /// As this node has applied it. 22023: no such node.
    Status check_known(RaftNode node) const;
    /// Whether a group has it as a member, as this node knows.
    bool in_any_group(RaftNode node, bool but_the_first = false) const;
    /// 22023: no such node; 55000: too few voters would be left.
    Status check_removal(RaftNode node) const;
    /// Asks the leader to take a node out of the cluster for good. 57P03: it does not lead.
    Status ask_to_remove(RaftNode leader, RaftNode node, Deadline deadline, CancelToken* cancel);
    /// Asks the leader to begin to hand over; to whoever is most up to date when `to` is 0.
    Status ask_to_hand_over(RaftNode leader, RaftNode to, Deadline deadline, CancelToken* cancel);
    /// The same of another group. 57P03: it does not lead it.
    Status ask_to_hand_over(std::uint64_t group, RaftNode leader, RaftNode to, Deadline deadline,
                            CancelToken* cancel);
    /// Asks the leader to write down what holds of a node. 57P03: it does not lead; 55000: too few
    /// would be left to lead or to agree.
    Status ask_to_stand(RaftNode leader, RaftNode node, StandingChange change, Deadline deadline,
                        CancelToken* cancel);
    /// 55000: too few of the voters that this node reaches would be left to agree.
    Status check_quarantine(RaftNode node) const;
    /// As this node has applied it.
    NodeStanding standing(RaftNode node) const;
    /// Asks the leader to change a node's labels. 57P03: it does not lead.
    Status ask_to_label(RaftNode leader, RaftNode node, const NodeLabels& changes,
                        Deadline deadline, CancelToken* cancel);
    /// As this node has applied them, of members.
    Result<LabelsOfNodes> labels() const;
    /// The cluster's version as this node has applied it, see cluster_version.h.
    Result<std::uint32_t> version() const;
    /// Returns the cluster version that the data directory records; it follows version() shortly.
    std::uint32_t recorded_version() const { return recorded_version_; }
    /// 55000: some node does not speak the newest version, or cannot be asked.
    Status check_upgrade() const;
    /// Asks the leader to have the cluster speak the newest version. 57P03: it does not lead.
    Status ask_to_upgrade(RaftNode leader, Deadline deadline, CancelToken* cancel);
    /// Asks the leader to change the mode of replication. 57P03: it does not lead; 55000: some node
    /// is not there.
    Status ask_to_replicate(RaftNode leader, ReplicationMode mode, Deadline deadline,
                            CancelToken* cancel);
    /// How a node says to replicate that does so otherwise than this one. From any thread.
    void heard_of(const Replication& others);
    /// Whom nobody should have lead: it drains, or the others do not listen to it.
    bool may_lead(RaftNode node) const;
    /// Whom this node does not listen to, and why.
    PeerRefusals refusals() const;
    /// Asks another node for a part of its state.
    Result<std::string> fetch_state(RaftNode from, std::string_view request);

    void received(RaftNode, std::string_view) override {}
    Result<std::string> called(RaftNode from, std::string_view request,
                               CancelToken& cancel) override;
    void disconnected(RaftNode) override {}

  private:
    bool leads() const;
    void dial(const AddressBook& members);
    /// Whoever starts again must know whom to ask, though the log may not tell before others have
    /// answered.
    void keep(const AddressBook& members);
    Status join(const AddressBook& members);
    /// Whoever is told of one member only, which does not lead, asks it for the others.
    void learn_members(RaftNode peer);
    Status write_down(RaftNode node, const std::string& address);
    static Error removed_before(RaftNode node);
    static Error does_not_lead();
    static Error another_change();
    Status enter(const AddressBook& members);
    void report_entering(const Status& entered);
    Status ask(RaftNode leader, MemberRequest what, RaftNode node, Deadline deadline,
               CancelToken* cancel);
    Result<std::string> state_part(RaftNode to, std::string_view request, CancelToken& cancel);
    // At the leader.
    Status take_in(RaftNode node, const std::string& address, bool begins_empty,
                   const NodeLabels& labels);
    Status remove(RaftNode node);
    Status hand_over(std::uint64_t group, RaftNode to, CancelToken* cancel);
    Status stand(RaftNode node, StandingChange change);
    Status label(RaftNode node, const NodeLabels& changes);
    Status upgrade();
    Status replicate(ReplicationMode mode);
    Status change_replication(ReplicationMode mode);
    Status check_all_connected() const;
    /// At each node: it has the order, also after a crash.
    Status write_down_order(const ReplicationOrder& order);
    std::optional<Replication> next_replication() const;
    void follow_replication();
    Status write_labels(RaftNode node, const NodeLabels& changes);
    Status check_drain(RaftNode node) const;
    std::vector<RaftNode> voters_that_count() const;
    /// A node that began with nothing joins until it votes in every group.
    void follow_joining(const AddressBook& members);
    // Of a node that was away.
    struct ToldStandings {
        RaftIndex index = 0;
        NodeStandings standings;
    };
    void doubt_quarantines();
    bool has_ended(RaftNode node) const;
    Result<std::string> told_standings() const;
    Result<ToldStandings> ask_for_standings(RaftNode other) const;
    /// One step nearer to a group that this node leads being those that are written down.
    void reconcile(RaftReplica& replica, const LogNeeds& needs);
    bool may_let_go(const RaftReplica& replica, RaftNode node) const;

    const NodeConfiguration configuration_;
    ReplicaGroups& groups_;
    RaftReplica& replica_;  // of the first group
    MvccStore& store_;
    PeerNetwork& network_;
    const MembershipHost host_;
    std::atomic<std::uint32_t> recorded_version_ = 0;
    std::string reported_;
    Deadline joining_is_late_;  // never, unless attempts to join fail
    std::atomic<bool> admitted_;
    std::optional<Job> joining_;
    AddressBook dialled_;
    AddressBook told_;  // by those whom it was told of
    AddressBook kept_;
    std::atomic<bool> deciding_ = false;  // one at a time: each counts who is left
    std::int64_t led_at_ = 0;             // a leader was known last
    /// Quarantines that have ended since what this node has applied.
    mutable std::mutex ended_mutex_;
    std::set<RaftNode> ended_;  // under ended_mutex_
    RaftIndex ended_at_ = 0;    // under ended_mutex_
    MemberChanges changes_;
    mutable std::mutex others_mutex_;
    std::optional<Replication> others_;  // under others_mutex_
    bool is_to_change_ = false;
};

}  // namespace aerolith
