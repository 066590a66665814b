// Checks what the transactions of one group cost the system group in byzantine mode, and the races of cuts.
#include "cluster/state/checked_share.h"
#include "sim/transactions/group_scenarios.h"
#include "sim/transactions/scripted_cluster.h"
#include "txn/gateway/commit_groups.h"

namespace aerolith::sim {
namespace {

class CutScripts {
  public:
    const std::string& failure() const { return cluster_.failure(); }

    /// The control is the same load with a decision for each transaction.
    void count_system_work() {
        cluster_.move_leader(kGroup, leader_);
        for (std::uint64_t row = 0; row < kClients; ++row)
            cluster_.must(gateway_of(row), Cluster::update({cluster_.key_in(kGroup, row)}));
        // The new rows make a shard move, after which each gateway has to write its handover marks.
        cluster_.run_for(5000);
        run_clients("after a handover", 1, false);
        // The run is long enough that closing its sessions and renewing the leases weigh little.
        const Cost shared = run_clients("with cuts", 32, false);
        const Cost own = run_clients("with advisory locks", 4, true);
        if (shared.entries > 0.15 || shared.requests > 0.5 || shared.bytes > own.bytes / 3)
            cluster_.fail("the transactions of one group load the system group");
        if (own.entries < 1) cluster_.fail("the count misses decisions");
        for (std::uint64_t row = 0; row < kClients; ++row) expect_row(row, 1 + 1 + 32 + 4);
    }

    /// The gateway gives up on a cut, which takes effect after the next attempt has committed.
    void delay_cut() {
        const std::uint64_t row = kClients;
        cluster_.move_leader(kGroup, leader_);
        cluster_.must(outsider_, Cluster::update({cluster_.key_in(kGroup, row)}));
        RaftIndex index = 0;
        cluster_.observe = [&](const Message& each) {
            if (Cluster::is(each, Message::Kind::kRequest, GroupMessage::kJoinCut))
                index = decode_fields<JoinCut>(
                            each.request.substr(sizeof(GroupMessage) + sizeof(GroupId)))
                            .value()
                            .order.index;
        };
        cluster_.hold([&](const Message& each) {
            return each.caller == leader_ &&
                   Cluster::is(each, Message::Kind::kRequest, LeaderRequest::kCommit);
        });
        cluster_.must(outsider_,
                      [&](Transaction& transaction) { return update(transaction, row); });
        cluster_.observe = nullptr;
        cluster_.release();
        MvccStore& store = cluster_.at(outsider_).store();
        RowBuffer cut;
        cluster_.run_until("the late cut",
                           [&] { return store.latest(cut_key(kGroup, index), cut).value().found; });
        if (read_group_decision(store, kGroup, {{}, {}, index}).value().kind !=
            GroupDecision::Kind::kAborted)
            cluster_.fail("a late cut has changed the outcome of an attempt");
        expect_row(row, 2);
    }

  private:
    using Cluster = ScriptedCluster;
    using Message = Cluster::Message;
    static constexpr RaftNode kNodes = 6;
    static constexpr GroupId kGroup = kSystemGroup + 1;
    static constexpr std::uint64_t kClients = 48;

    /// For each transaction: the system group's entries, the log bytes of a node outside kGroup, and the requests to the
    /// system group's leader.
    struct Cost {
        double entries = 0, bytes = 0, requests = 0;
    };

    static RaftNode gateway_of(std::uint64_t client) { return 1 + client % kNodes; }

    /// Returns the last node that is a member of kGroup, or that is none.
    RaftNode find_node(bool is_member) {
        const std::vector<RaftNode> members = cluster_.voters_of(kGroup);
        for (RaftNode node = kNodes; node > 1; --node)
            if ((std::ranges::count(members, node) > 0) == is_member) return node;
        cluster_.fail("the group does not have four of the nodes");
        return 1;
    }

    Status update(Transaction& transaction, std::uint64_t row) {
        TRY(Cluster::update_in_place(transaction, cluster_.key_in(kGroup, row)));
        return transaction.commit();
    }

    Cost run_clients(std::string_view name, std::uint64_t updates, bool takes_advisory_locks) {
        const auto counters = [&] {
            TransactionNode& node = cluster_.at(outsider_);
            return Cost{static_cast<double>(node.replica().applied_index()),
                        static_cast<double>(node.log().statistics().appended_bytes)};
        };
        const Cost before = counters();
        double requests = 0;
        cluster_.observe = [&](const Message& each) {
            requests += each.service == PeerService::kLeader && each.kind != Message::Kind::kReply;
        };
        std::vector<Cluster::Task> tasks;
        for (std::uint64_t row = 0; row < kClients; ++row)
            tasks.push_back(cluster_.spawn_repeated(
                gateway_of(row), updates, [=, this](Transaction& each) -> Status {
                    if (takes_advisory_locks)
                        TRY(each.lock_object(LockClass::kAdvisory, 0, row,
                                             RelationLockMode::kExclusive, WaitPolicy::kBlock));
                    return update(each, row);
                }));
        for (const Cluster::Task& task : tasks)
            if (!cluster_.join(task)) cluster_.fail("a client has failed");
        cluster_.observe = nullptr;
        const Cost after = counters();
        const auto count = static_cast<double>(kClients * updates);
        const Cost cost{(after.entries - before.entries) / count,
                        (after.bytes - before.bytes) / count, requests / count};
        fmt::print(
            "each update {}: {:.2f} system entries, {:.0f} log bytes outside the group, {:.2f} "
            "requests to the system group's leader\n",
            name, cost.entries, cost.bytes, cost.requests);
        return cost;
    }

    void expect_row(std::uint64_t row, int expected) {
        cluster_.must(outsider_, [=, this](Transaction& transaction) -> Status {
            const int found = TRY(Cluster::select(transaction, cluster_.key_in(kGroup, row)));
            if (found != expected)
                cluster_.fail(fmt::format("a row is {} instead of {}", found, expected));
            return {};
        });
    }

    Cluster cluster_{1, kNodes, 2, GroupGuard::kNone, ReplicationMode::kByzantine};
    const RaftNode leader_ = find_node(true), outsider_ = find_node(false);
};

}  // namespace

bool run_cut_scenarios() {
    CutScripts scripts;
    const auto passes = [&](std::string_view name, void (CutScripts::*script)()) {
        (scripts.*script)();
        fmt::print("{}: {}\n", name, scripts.failure().empty() ? "passes" : scripts.failure());
        return scripts.failure().empty();
    };
    return passes("work of the system group", &CutScripts::count_system_work) &&
           passes("late cut", &CutScripts::delay_cut);
}

}  // namespace aerolith::sim
