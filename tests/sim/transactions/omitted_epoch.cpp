// A leader that leaves the system group's log unchecked after a change to byzantine mode.
#include <deque>

#include "cluster/state/checked_epoch.h"
#include "sim/transactions/group_scenarios.h"
#include "sim/transactions/lying_leader.h"
#include "sim/transactions/scripted_cluster.h"

namespace aerolith::sim {

bool is_omitted_epoch_detected() {
    constexpr RaftNode kNodes = 4;
    std::deque<LyingLeader> liars;
    std::set<RaftNode> deposed;
    ScriptedCluster cluster(1, kNodes, 1);
    for (RaftNode id = 1; id <= kNodes; ++id) {
        TransactionNode& node = cluster.at(id);
        node.liar = &liars.emplace_back(LeaderLie::kNone, cluster.scheduler(), cluster.random());
        node.liar->omits_epoch = true;
        node.on_deposition = [&](std::uint64_t group, const Deposition& deposition) {
            if (group == kSystemGroup) deposed.insert(deposition.leader);
        };
    }
    cluster.restart_in_mode(ReplicationMode::kByzantine);
    // The node that wins the first election is the faulty one.
    cluster.run_until("a leader", [&] { return cluster.leader() != nullptr; });
    const RaftNode faulty = cluster.leader() ? cluster.leader()->id() : 0;
    for (RaftNode id = 1; id <= kNodes; ++id) cluster.at(id).liar->omits_epoch = id == faulty;

    const RaftNode gateway = faulty % kNodes + 1;
    cluster.run_until("a snapshot", [&] {
        return cluster.join(cluster.spawn(gateway, [&](Transaction& transaction) -> Status {
            TRY(transaction.begin_statement());
            if (!TRY(read_checked_epoch(cluster.at(gateway).store(), kSystemGroup)))
                cluster.fail("a gateway has taken a snapshot of a log that is not checked");
            return {};
        }));
    });
    if (deposed != std::set{faulty}) cluster.fail("the deposed leaders are not the faulty one");
    fmt::print("omitted epoch record: {}\n",
               cluster.failure().empty() ? "passes" : cluster.failure());
    return cluster.failure().empty();
}

}  // namespace aerolith::sim
