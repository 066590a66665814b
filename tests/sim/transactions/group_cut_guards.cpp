// Scripted attacks on cuts, whose races are too narrow for the random seeds of --group-liar-guards.
#include "cluster/state/checked_share.h"
#include "sim/transactions/group_scenarios.h"
#include "sim/transactions/lying_member.h"
#include "sim/transactions/scripted_attack.h"
#include "sim/transactions/scripted_cluster.h"

namespace aerolith::sim {
namespace {

/// Each attack returns whether it has done harm. Node 1 leads the system group, and kLeader the commit group.
class CutAttacks {
  public:
    explicit CutAttacks(SigningGuards guards)
        : cluster_(1, 4, 1, GroupGuard::kNone, ReplicationMode::kByzantine,
                   [this, guards](TransactionNode& node) { customize(node, guards); }) {
        cluster_.move_leader(kGroup, kLeader);
        for (const RaftNode gateway :
             {kGateway, kOtherGateway})  // also writes their handover marks
            cluster_.must(gateway, Cluster::update({key(0), key(1), key(2)}));
    }

    const std::string& failure() const { return cluster_.failure(); }

    /// The leader grants the update of a row that another transaction has locked FOR SHARE, and which commits first.
    bool update_locked_row() {
        grants_all_locks_ = true;
        const Cluster::Task holder = start(kGateway, [this](Transaction& transaction) -> Status {
            TRY(Cluster::update_in_place(transaction, key(1)));
            TRY(transaction.lock_row(key(0), RowLockMode::kShare));
            return {};
        });
        const Cluster::Task updater = start(kOtherGateway, [this](Transaction& transaction) {
            return Cluster::update_in_place(transaction, key(0));
        });
        may_commit_ = 1;
        if (!cluster_.join(holder)) cluster_.fail("the first holder of the lock has failed");
        may_commit_ = 2;
        return cluster_.join(updater);
    }

    /// The leader puts the deletion of a parent row and a foreign key check of that row into one cut.
    bool join_conflicting_orders() {
        grants_all_locks_ = true;
        const Cluster::Task earlier = start(kGateway, [this](Transaction& transaction) {
            return Cluster::update_in_place(transaction, key(2));
        });
        const Cluster::Task child = start(kGateway, [this](Transaction& transaction) -> Status {
            TRY(Cluster::update_in_place(transaction, key(1)));
            TRY(transaction.lock_row(key(0), RowLockMode::kKeyShare));
            return {};
        });
        const Cluster::Task parent =
            start(kOtherGateway, [this](Transaction& transaction) -> Status {
                TRY(Cluster::select(transaction, key(0)));
                TRY(transaction.lock_row(key(0), RowLockMode::kUpdate));
                return transaction.erase(key(0));
            });
        hold_cuts();
        may_commit_ = 1;
        cluster_.await_held();
        may_commit_ = 3;
        cluster_.run_until("the orders", [this] { return orders_.size() == 3; });
        cluster_.run_for(20);  // until the leader has queued the last one
        cluster_.release();
        if (!cluster_.join(earlier)) cluster_.fail("the first cut has failed");
        const bool has_child = cluster_.join(child);
        return cluster_.join(parent) && has_child;
    }

    /// A cut arrives after its transaction has ended, and while DDL holds the table.
    bool delay_cut_into_ddl() {
        hold_cuts();
        may_commit_ = 1;
        if (!cluster_.join(start(kGateway, [this](Transaction& transaction) {
                return Cluster::update_in_place(transaction, key(0));
            })))
            cluster_.fail("the attempt without a cut has failed");
        const Cluster::Task ddl = start(1, [this](Transaction& transaction) -> Status {
            TRY(transaction.lock_relation(Cluster::kTable, RelationLockMode::kAccessExclusive));
            return Cluster::update_in_place(transaction, key(1));
        });
        bool is_answered = false;
        cluster_.observe = [&](const Message& each) {
            is_answered |= each.caller == kLeader &&
                           Cluster::is(each, Message::Kind::kReply, LeaderRequest::kCommit);
        };
        cluster_.release();
        cluster_.run_until("the late cut", [&] { return is_answered; });
        cluster_.observe = nullptr;
        may_commit_ = 2;
        return !cluster_.join(ddl);
    }

    /// A gateway omits the written index from its order, to escape the checks of authority and endorsement.
    bool hide_written_index() {
        hold_cuts();
        may_commit_ = 1;
        const Cluster::Task update = start(kGateway, [this](Transaction& transaction) {
            return Cluster::update_in_place(transaction, key(0));
        });
        cluster_.await_held();
        if (!failure().empty()) return false;
        CutOrder order = orders_.at(0);
        if (!is_confirmed(order)) cluster_.fail("a member has rejected the true order");
        order.scope = {};
        const SigningOptions& signing = cluster_.at(kGateway).replica().signing();
        order.signature.bytes =
            signing.signatures->sign(signed_order(signing.cluster, kGroup, order));
        const bool has_escaped = is_confirmed(order);
        cluster_.release();
        if (!cluster_.join(update)) cluster_.fail("the update has failed");
        return has_escaped;
    }

    /// An abort reaches the system group after the cut, and the leader resolves the `Prepare` by the abort.
    bool abort_after_cut() {
        hold_cuts(Message::Kind::kReply);  // so that the leader's honest code logs no `Resolve`
        may_commit_ = 1;
        const Cluster::Task update = start(kGateway, [this](Transaction& transaction) {
            return Cluster::update_in_place(transaction, key(0));
        });
        cluster_.await_held();
        if (!failure().empty()) return false;
        const CutOrder order = orders_.at(0);
        const std::string abort = decision_key(kGroup, order.index);
        GroupCommit resolve{{{checked_records::kPrepare + order.id.name(), {}}}};
        resolve.commit = cluster_.insert_decisions(kOtherGateway, {abort}, {});
        cluster_.at(kLeader).groups().find(kGroup)->propose(encode_entry(resolve), {},
                                                            [](const Status&) {});
        cluster_.run_for(50);
        cluster_.release();
        if (!cluster_.join(update)) cluster_.fail("the update has failed");
        int value = 0;
        cluster_.must(kGateway, [&](Transaction& transaction) -> Status {
            value = TRY(Cluster::select(transaction, key(0)));
            return {};
        });
        return value != 3;  // the constructor has made two updates
    }

  private:
    using Cluster = ScriptedCluster;
    using Message = Cluster::Message;
    static constexpr GroupId kGroup = kFirstCommitGroup;
    static constexpr RaftNode kLeader = 2, kGateway = 3, kOtherGateway = 4;

    void customize(TransactionNode& node, SigningGuards guards) {
        node.signing_guards = guards;
        node.signing_guards.disable(SigningGuards::kEvidence);  // a conviction would end the attack
        if (node.id() != kLeader) return;
        node.signing_guards.disable(SigningGuards::kLocksAtLeader);
        node.signing_guards.disable(SigningGuards::kCutRowLocks);
        node.intercept_groups = [this](GroupService& honest) {
            return std::make_unique<LyingMember>(honest, GroupLie::kGrantRows,
                                                 [this] { return grants_all_locks_; });
        };
    }

    std::string key(std::uint64_t row) { return cluster_.key_in(kGroup, row); }

    /// Returns once the statements have run. The nth such transaction commits when `may_commit_` reaches n.
    Cluster::Task start(RaftNode gateway, const Cluster::Body& statements) {
        const int number = started_ + 1;
        Cluster::Task task = cluster_.spawn(gateway, [=, this](Transaction& transaction) -> Status {
            Status done = statements(transaction);
            started_ = number;
            if (!done.ok()) cluster_.fail(std::string(done.error().message()));
            while (may_commit_ < number && failure().empty())
                Cluster::pass_simulated_time(std::chrono::milliseconds(1));
            return transaction.commit();
        });
        cluster_.run_until("the statements", [&] { return started_ == number; });
        return task;
    }

    /// Delays the cuts on their way to the system group, or the replies to them, and records the orders.
    void hold_cuts(Message::Kind kind = Message::Kind::kRequest) {
        cluster_.observe = [this](const Message& each) {
            if (!Cluster::is(each, Message::Kind::kRequest, GroupMessage::kJoinCut)) return;
            const auto body = each.request.substr(sizeof(GroupMessage) + sizeof(GroupId));
            orders_.push_back(decode_fields<JoinCut>(body).value().order);
        };
        cluster_.hold([kind](const Message& each) {
            return each.caller == kLeader && Cluster::is(each, kind, LeaderRequest::kCommit);
        });
    }

    bool is_confirmed(const CutOrder& order) {
        return cluster_.join(cluster_.spawn(1, [=, this](Transaction& transaction) -> Status {
            TRY(confirm_cut(cluster_.at(1).cluster().groups(), kGroup, {{order}},
                            transaction.session().cancel()));
            return {};
        }));
    }

    bool grants_all_locks_ = false;
    int started_ = 0, may_commit_ = 0;
    std::vector<CutOrder> orders_;
    Cluster cluster_;
};

}  // namespace

bool are_cut_guards_needed() {
    const std::array needed{
        is_guard_needed("update of a locked row", SigningGuards::kCutUpdates,
                        &CutAttacks::update_locked_row),
        is_guard_needed("conflicting orders", SigningGuards::kCutRowLocks,
                        &CutAttacks::join_conflicting_orders),
        is_guard_needed("late cut during DDL", SigningGuards::kCutTableLocks,
                        &CutAttacks::delay_cut_into_ddl),
        is_guard_needed("hidden index", SigningGuards::kCutOrders, &CutAttacks::hide_written_index),
        is_guard_needed("abort after a cut", SigningGuards::kEarliestOutcome,
                        &CutAttacks::abort_after_cut)};
    return std::ranges::count(needed, false) == 0;
}

}  // namespace aerolith::sim
