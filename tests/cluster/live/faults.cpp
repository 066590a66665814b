#include "cluster/live/faults.h"

#include "cluster/live/list_table.h"
#include "harness/cluster_queries.h"

#include <fmt/chrono.h>
#include <signal.h>

#include <algorithm>
#include <chrono>
#include <stdexcept>

namespace aerolith::testing {

Faults::Faults(unsigned seed, Cluster& cluster, NodeNetwork* network, Entrances& entrances,
               Recorder& recorder)
    : random_(seed),
      cluster_(cluster),
      network_(network),
      entrances_(entrances),
      recorder_(recorder) {
    for (int node = 1; node <= cluster.size(); ++node) members_.push_back(node);
}

void Faults::pause(int at_least_millis, int at_most_millis) {
    const unsigned range = static_cast<unsigned>(at_most_millis - at_least_millis);
    inject_delay(std::chrono::milliseconds(at_least_millis + static_cast<int>(random_() % range)));
}

/// As any node knows it; any node if none does.
int Faults::leader() {
    for (int node : members_) {
        if (const int leader = cluster_.leader(node); leader != 0) return leader;
    }
    return some_member();
}

int Faults::follower() {
    const int known = leader();
    int chosen = some_member();
    while (chosen == known) chosen = some_member();
    return chosen;
}

int Faults::group_leader() {
    const auto connection = Connection::open(cluster_.conninfo(some_member()));
    if (!connection) return some_member();
    const Answer leaders = connection->execute(
        "SELECT DISTINCT leader FROM aerolith.shards WHERE consensus_group > 1 AND leader > 0");
    if (leaders.rows.empty()) return some_member();
    const int chosen = std::stoi(*leaders.rows[random_() % leaders.rows.size()][0]);
    return std::ranges::count(members_, chosen) != 0 ? chosen : some_member();
}

std::vector<int> Faults::some_members() {
    std::vector<int> chosen = members_;
    std::ranges::shuffle(chosen, random_);
    chosen.resize(1 + random_() % (members_.size() / 2));
    return chosen;
}

void Faults::kill(std::vector<int> nodes) {
    for (int node : nodes) cluster_.signal(node, SIGKILL);
    pause(50, 1500);
    for (int node : nodes) cluster_.start(node);
    for (int node : nodes) cluster_.wait_until_it_answers(node);
}

void Faults::stall(int node) {
    cluster_.signal(node, SIGSTOP);
    pause(200, 3000);
    cluster_.signal(node, SIGCONT);
}

void Faults::isolate(int node) {
    network_->isolate(node);
    pause(500, 4000);
    network_->heal();
}

void Faults::silence(int from, int to) {
    network_->silence(from, to);
    pause(500, 4000);
    network_->heal();
}

void Faults::separate(int one, int other) {
    network_->silence(one, other);
    silence(other, one);
}

void Faults::partition(const std::vector<int>& side) {
    for (int outside : members_) {
        if (std::ranges::count(side, outside) != 0) continue;
        for (int inside : side) {
            network_->silence(inside, outside);
            network_->silence(outside, inside);
        }
    }
    pause(500, 6000);
    network_->heal();
}

void Faults::hand_over() {
    auto connection = Connection::open(cluster_.conninfo(some_member()));
    if (connection)
        (void)connection->execute(
            fmt::format("SELECT aerolith.transfer_leadership({})", some_member()));
}

void Faults::stop_and_start(int node) {
    cluster_.signal(node, SIGTERM);
    cluster_.start(node);
    cluster_.wait_until_it_answers(node);
}

/// A new one first, so that the group never has fewer than three.
void Faults::replace_member() {
    const int gone = some_member();
    const int added = cluster_.add_node();
    entrances_.open(added, cluster_.conninfo(added));
    members_.push_back(added);
    entrances_.close(gone);
    command(fmt::format("ALTER NODE {} REMOVE", gone));
    std::erase(members_, gone);
    cluster_.signal(gone, SIGKILL);
}

void Faults::command(const std::string& statement) {
    Answer answer;
    wait_until([&] { return (answer = administer(cluster_, members_.back(), statement)).ok(); },
               [&] { return fmt::format("{}: {}", statement, answer.summary()); });
}

/// Every other time a node is killed while they all begin anew.
void Faults::change_mode() {
    is_byzantine_ = !is_byzantine_;
    const std::string mode = is_byzantine_ ? "byzantine" : "crash";
    command("ALTER CLUSTER SET replication TO " + mode);
    cluster_.configure("replication " + mode + "\n");
    if (random_() % 2 != 0) {
        pause(1, 800);
        kill({some_member()});
    }
    for (int node : members_) await_mode(cluster_, node, mode);
}

std::vector<Faults::Kind> Faults::list() {
    const unsigned if_large = members_.size() > 3 ? 4 : 0;
    std::vector<Kind> kinds{
        {"group leader killed", if_large, [this] { kill({group_leader()}); }},
        {"group leader stalled", if_large, [this] { stall(group_leader()); }},
        {"several nodes killed", if_large, [this] { kill(some_members()); }},
        {"leader killed", 4, [this] { kill({leader()}); }},
        {"follower killed", 2, [this] { kill({follower()}); }},
        {"two nodes killed", 1,
         [this] {
             const int one = leader();
             kill({one, one == members_[0] ? members_[1] : members_[0]});
         }},
        {"all nodes killed", 1, [this] { kill(members_); }},
        {"leader stalled", 3, [this] { stall(leader()); }},
        {"follower stalled", 2, [this] { stall(follower()); }},
        {"leadership handed over", 2, [this] { hand_over(); }},
        {"leader stopped and started", 2, [this] { stop_and_start(leader()); }},
        {"node replaced", 1, [this] { replace_member(); }},
        {"mode of replication changed", has_commit_groups() || if_large ? 0u : 1u,
         [this] { change_mode(); }},
    };
    if (!network_) return kinds;
    std::vector<Kind> cuts{
        {"group leader isolated", if_large, [this] { isolate(group_leader()); }},
        {"cluster partitioned", if_large, [this] { partition(some_members()); }},
        {"leader isolated", 4, [this] { isolate(leader()); }},
        {"follower isolated", 2, [this] { isolate(follower()); }},
        {"leader not heard by a follower", 2, [this] { silence(leader(), follower()); }},
        {"follower not heard by the leader", 2, [this] { silence(follower(), leader()); }},
        {"leader not heard by anybody", 2,
         [this] {
             const int mute = leader();
             for (int node : members_)
                 if (node != mute) network_->silence(mute, node);
             pause(500, 4000);
             network_->heal();
         }},
        {"leader and a follower separated", 2, [this] { separate(leader(), follower()); }},
        {"two followers separated", 1,
         [this] {
             const int one = follower();
             int other = follower();
             while (other == one) other = follower();
             separate(one, other);
         }},
    };
    kinds.insert(kinds.end(), cuts.begin(), cuts.end());
    return kinds;
}

void Faults::run_until(history::Instant end) {
    std::vector<Kind> kinds = list();
    std::erase_if(kinds,
                  [&](const Kind& kind) { return kind.name.find(words_) == std::string::npos; });
    if (kinds.empty()) throw std::runtime_error("there is no such fault: " + words_);
    std::vector<unsigned> weights;
    for (const Kind& kind : kinds) weights.push_back(kind.weight);
    while (now() < end) {
        pause(100, 500 * static_cast<int>(members_.size()));
        const Kind& kind =
            kinds[std::discrete_distribution<std::size_t>(weights.begin(), weights.end())(random_)];
        recorder_.set_fault(kind.name);
        fmt::print("{:%T} {} commits; {}\n", fmt::gmtime(std::time(nullptr)),
                   recorder_.acknowledged(), kind.name);
        std::fflush(stdout);
        kind.happen();
        for (int node : members_) cluster_.expect_running(node);
    }
}

}  // namespace aerolith::testing
