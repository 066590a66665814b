// Checks that commit groups work independently of each other, and how much they need the system group.
#include "sim/transactions/group_scenarios.h"
#include "sim/transactions/scripted_cluster.h"

namespace aerolith::sim {
namespace {

bool has_script_passed(const ScriptedCluster& cluster) {
    if (!cluster.failure().empty()) fmt::print("FAILED: {}\n", cluster.failure());
    return cluster.failure().empty();
}

// The client, the leader of its rows and the oracle are on three nodes. The median leaves out the periodic calls.
bool check_system_group_calls() {
    constexpr GroupId kGroup = kSystemGroup + 1;
    constexpr RaftNode kGateway = 3;
    std::uint64_t calls = 0;
    ScriptedCluster cluster(1, 3, 1);
    cluster.move_leader(kGroup, 2);
    const std::vector<std::string> keys{cluster.key_in(kGroup, 0), cluster.key_in(kGroup, 1),
                                        cluster.key_in(kGroup, 2)};
    cluster.must(kGateway, ScriptedCluster::update(keys));
    cluster.observe = [&](const SimPeers::Message& each) {
        calls +=
            each.service == PeerService::kLeader && each.kind != SimPeers::Message::Kind::kReply;
    };
    const auto expect = [&](std::string_view name, std::uint64_t expected,
                            const ScriptedCluster::Body& body) {
        std::vector<std::uint64_t> counts;
        const auto count_calls = [&](Transaction& transaction) -> Status {
            TRY(body(transaction));
            counts.push_back(std::exchange(calls, 0));
            return {};
        };
        if (!cluster.join(cluster.spawn_repeated(kGateway, 51, count_calls)))
            cluster.fail("a client has failed");
        if (counts.empty()) return;
        std::ranges::sort(counts);
        fmt::print("{}: {} calls to the system group\n", name, counts[counts.size() / 2]);
        if (counts[counts.size() / 2] != expected)
            cluster.fail(fmt::format("expected {}", expected));
    };
    expect("point read", 0, [&](Transaction& transaction) -> Status {
        TRY(ScriptedCluster::select(transaction, keys[0]));
        return transaction.commit();
    });
    expect("update", 1, ScriptedCluster::update({keys[0]}));
    std::uint64_t history = keys.size();
    expect("tpcb-like", 2, [&](Transaction& transaction) -> Status {
        for (const std::string& key : keys) TRY(ScriptedCluster::increment(transaction, key));
        TRY(ScriptedCluster::select(transaction, keys[0]));
        TRY(transaction.begin_statement());
        TRY(transaction.put(cluster.key_in(kGroup, history++), "1", PutKind::kInsertNew));
        return transaction.commit();
    });
    return has_script_passed(cluster);
}

bool check_loss_of_one_quorum() {
    constexpr RaftNode kNodes = 6;
    constexpr std::int64_t kMaxNanos = 100'000'000;  // well below any timeout
    ScriptedCluster cluster(1, kNodes, 2);
    GroupId healthy = kSystemGroup + 1, broken = kSystemGroup + 2;
    if (std::ranges::count(cluster.voters_of(broken), RaftNode{1}) > 0) std::swap(healthy, broken);
    const std::vector<RaftNode> members = cluster.voters_of(broken);
    if (members.size() != 3) cluster.fail("the group does not have three members");
    if (!has_script_passed(cluster)) return false;
    cluster.move_leader(broken, members[0]);
    for (const RaftNode victim : {members[0], members[1]}) cluster.at(victim).crash();

    const auto blocked =
        cluster.spawn(members[2], ScriptedCluster::update({cluster.key_in(broken)}));
    const std::string key = cluster.key_in(healthy);
    int commits = 0;
    std::int64_t longest = 0;
    const auto timed_update = [&](Transaction& transaction) -> Status {
        const std::int64_t began = current_clock().monotonic_nanos();
        if (TRY(ScriptedCluster::get(transaction, TRY(transaction.begin_statement()), key)) !=
            commits++)
            cluster.fail("an update is lost");
        TRY(ScriptedCluster::update({key})(transaction));
        longest = std::max(longest, current_clock().monotonic_nanos() - began);
        return {};
    };
    cluster.run_until("the failure of the blocked transaction", [&] {
        for (RaftNode id = 1; id <= kNodes; ++id)
            if (cluster.at(id).up()) cluster.must(id, timed_update);
        return blocked->has_value();
    });
    fmt::print("beside a group without a quorum: {} commits, the slowest in {} ms\n", commits,
               longest / 1'000'000);
    if (cluster.join(blocked)) cluster.fail("a group has committed without a quorum");
    if (longest > kMaxNanos) cluster.fail("a transaction has waited for another group");
    return has_script_passed(cluster);
}

/// The work of a node, divided by the number of updates that each node's clients have run.
struct NodeWork {
    double messages = 0, log_bytes = 0;
};

// Each client has a row in every group, and updates them in turn.
std::optional<NodeWork> measure_busiest_node(RaftNode nodes) {
    constexpr std::uint64_t kClients = 16, kUpdates = 32;
    constexpr double kShare = 1.0 / (kClients * kUpdates);
    const auto groups = static_cast<std::uint32_t>(nodes / 3);
    std::vector<NodeWork> work(nodes + 1);
    ScriptedCluster cluster(1, nodes, groups);
    const auto key_of = [&](std::uint64_t client, std::uint64_t turn) {
        return cluster.key_in(kSystemGroup + 1 + (client + turn) % groups, client);
    };
    std::vector<ScriptedCluster::Task> tasks;
    const auto join_all = [&] {
        for (const auto& task : std::exchange(tasks, {}))
            if (!cluster.join(task)) cluster.fail("a client has failed");
    };
    for (std::uint64_t turn = 0; turn < groups; ++turn)
        tasks.push_back(cluster.spawn(1, [&, turn](Transaction& transaction) -> Status {
            for (std::uint64_t client = 0; client < nodes * kClients; ++client)
                TRY(transaction.put(cluster.key_in(kSystemGroup + 1 + turn, client), "0",
                                    PutKind::kInsertNew));
            return transaction.commit();
        }));
    join_all();

    const auto count = [&](RaftNode from, RaftNode to) {
        for (const RaftNode id : {from, to}) work[id].messages += kShare;
    };
    const auto add_log_bytes = [&](double factor) {
        for (RaftNode id = 1; id <= nodes; ++id)
            work[id].log_bytes +=
                factor * static_cast<double>(cluster.at(id).log().statistics().appended_bytes);
    };
    cluster.network().on_send = count;
    cluster.observe = [&](const SimPeers::Message& each) { count(each.caller, each.callee); };
    add_log_bytes(-kShare);
    for (std::uint64_t client = 0; client < nodes * kClients; ++client) {
        const RaftNode gateway = 1 + client / kClients;
        tasks.push_back(cluster.spawn_repeated(
            gateway, kUpdates, [&, client, turn = 0u](Transaction& transaction) mutable {
                return ScriptedCluster::update({key_of(client, turn++)})(transaction);
            }));
    }
    join_all();
    add_log_bytes(kShare);
    if (!has_script_passed(cluster)) return std::nullopt;

    NodeWork busiest;
    for (RaftNode id = 2; id <= nodes; ++id)
        busiest = {std::max(busiest.messages, work[id].messages),
                   std::max(busiest.log_bytes, work[id].log_bytes)};
    fmt::print(
        "{} nodes: {:.1f} messages and {:.0f} log bytes at the busiest data node, {:.1f} messages "
        "at the oracle\n",
        nodes, busiest.messages, busiest.log_bytes, work[1].messages);
    return busiest;
}

}  // namespace

bool run_scale_scenarios() {
    return check_system_group_calls() && check_loss_of_one_quorum();
}

bool compare_group_load(std::uint64_t few_nodes, std::uint64_t many_nodes) {
    constexpr double kMaxRatio = 1.2;
    const std::optional<NodeWork> few = measure_busiest_node(few_nodes),
                                  many = measure_busiest_node(many_nodes);
    if (!few || !many) return false;
    const double messages = many->messages / few->messages,
                 bytes = many->log_bytes / few->log_bytes;
    fmt::print("ratios: {:.2f} for messages, {:.2f} for log bytes; the limit is {}\n", messages,
               bytes, kMaxRatio);
    return std::max(messages, bytes) <= kMaxRatio;
}

}  // namespace aerolith::sim
