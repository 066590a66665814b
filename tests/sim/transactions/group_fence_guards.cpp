// Scripted attacks with decisions and handover marks that are ahead of a commit group's log.
#include "cluster/state/checked_share.h"
#include "sim/transactions/group_scenarios.h"
#include "sim/transactions/scripted_attack.h"
#include "sim/transactions/scripted_cluster.h"
#include "txn/gateway/commit_groups.h"

namespace aerolith::sim {
namespace {

/// Each attack returns whether it has done harm. Node 1 leads the system group, and kLeader the commit group.
class FenceAttacks {
  public:
    explicit FenceAttacks(SigningGuards guards)
        : cluster_(1, 4, 1, GroupGuard::kNone, ReplicationMode::kByzantine,
                   [guards](TransactionNode& node) { node.signing_guards = guards; }) {
        cluster_.move_leader(kGroup, kLeader);
        cluster_.must(kGateway, Cluster::update({key_}));
    }

    const std::string& failure() const { return cluster_.failure(); }

    bool decide_ahead() { return stalls_reads_or_deposes(decision_key(kGroup, kFarAhead)); }
    bool mark_ahead() {
        return stalls_reads_or_deposes(handover_mark_key(kGroup, kFarAhead, kGateway));
    }

    /// The leader signs a decision ahead of its own log, and logs no fence.
    bool withhold_fence() {
        cluster_.at(kLeader).signing_guards.disable(SigningGuards::kFence);
        cluster_.restart(kLeader);
        cluster_.move_leader(kGroup, kLeader);
        cluster_.insert_decisions(kLeader, {decision_key(kGroup, kFarAhead)}, {});
        return !can_read();
    }

    /// A gateway decides its share before it sends it, so that the share commits below a snapshot that was read.
    bool commit_in_past() {
        CommittedShare share{kGateway, {}, {{Cluster::kTable}}};
        cluster_.hold([&](const Message& each) {
            if (!Cluster::is(each, Message::Kind::kRequest, GroupMessage::kPrepareShare))
                return false;
            const auto body = each.request.substr(sizeof(GroupMessage) + sizeof(GroupId));
            const RequestGroupVote vote = decode_fields<PrepareShare>(body).value().vote;
            share.digest = digest_of_share(vote.share->writes, {}, vote.reads, vote.named_locks);
            return true;
        });
        const Cluster::Task update = cluster_.spawn(kGateway, Cluster::update({key_}));
        cluster_.await_held();
        // The `Prepare` will follow the fence, and perhaps a record of the leader.
        const RaftIndex last = leader_log().status().last_index;
        const Timestamp decided = cluster_.insert_decisions(
            kGateway, {decision_key(kGroup, last + 2), decision_key(kGroup, last + 3)},
            encode_fields(share));
        // Without the guard, the leader's own code logs no fence, and the snapshot could not be read.
        leader_log().propose(
            encode_entry(GroupCommit{{{checked_records::kFence, encode_fields(decided)}}}), {},
            [](const Status&) {});
        bool has_changed = false;
        cluster_.must(kReader, [&](Transaction& transaction) -> Status {
            const Snapshot snapshot = TRY(transaction.begin_statement());
            const int before = TRY(Cluster::get(transaction, snapshot, key_));
            cluster_.release();
            while (!update->has_value() && failure().empty())
                Cluster::pass_simulated_time(std::chrono::milliseconds(1));
            Cluster::pass_simulated_time(
                std::chrono::milliseconds(100));  // until this node has applied the `Resolve`
            has_changed = TRY(Cluster::get(transaction, snapshot, key_)) != before;
            return {};
        });
        cluster_.release();
        return has_changed;
    }

  private:
    using Cluster = ScriptedCluster;
    using Message = Cluster::Message;
    static constexpr GroupId kGroup = kFirstCommitGroup;
    static constexpr RaftNode kLeader = 2, kGateway = 3, kReader = 4;
    static constexpr std::uint64_t kFarAhead = 1'000'000;

    RaftReplica& leader_log() { return *cluster_.at(kLeader).groups().find(kGroup); }

    /// Returns whether the row, signed by kGateway, stalls the reads or costs the honest leader its term.
    bool stalls_reads_or_deposes(const std::string& claim) {
        const RaftTerm term = leader_log().leadership().term;
        cluster_.insert_decisions(kGateway, {claim}, {});
        return !can_read() || leader_log().leadership().term != term;
    }

    /// The attempts together outlast the replacement of a leader.
    bool can_read() {
        const Cluster::Body read = [this](Transaction& transaction) -> Status {
            TRY(Cluster::select(transaction, key_));
            return {};
        };
        for (int attempt = 0; attempt < 3; ++attempt)
            if (cluster_.join(cluster_.spawn(kReader, read))) return true;
        return false;
    }

    Cluster cluster_;
    const std::string key_ = cluster_.key_in(kGroup);
};

}  // namespace

bool is_fence_needed() {
    constexpr SigningGuards::Guard kGuard = SigningGuards::kFence;
    const std::array needed{
        is_guard_needed("decision ahead of the log", kGuard, &FenceAttacks::decide_ahead),
        is_guard_needed("handover mark ahead of the log", kGuard, &FenceAttacks::mark_ahead),
        is_guard_needed("withheld fence", kGuard, &FenceAttacks::withhold_fence),
        is_guard_needed("commit in the past", kGuard, &FenceAttacks::commit_in_past)};
    return std::ranges::count(needed, false) == 0;
}

}  // namespace aerolith::sim
