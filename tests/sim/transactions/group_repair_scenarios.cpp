// Checks the repair of a commit group whose surviving replica has missed commits and handovers.
#include "cluster/commands/set_group_repairs.h"
#include "sim/transactions/group_scenarios.h"
#include "sim/transactions/scripted_cluster.h"

namespace aerolith::sim {
namespace {

class RepairScript {
  public:
    explicit RepairScript(std::uint64_t seed)
        : cluster_(seed, kNodes, 2, GroupGuard::kNone, ReplicationMode::kCrash),
          lags_(seed % 2 == 0) {}
    const std::string& failure() const { return cluster_.failure(); }

    void run() {
        choose_roles();
        if (!failure().empty()) return;
        for (const std::string& key : {kept_, leaving_, arriving_, other_})
            cluster_.must(kGateway, Cluster::update({key}));
        cluster_.run_for(500);
        if (lags_) cluster_.network().isolate(survivor_, kNodes);
        move(leaving_, other_);
        move(arriving_, kept_);
        for (const std::string& key : {kept_, leaving_, other_})
            cluster_.must(kGateway, Cluster::update({key}));
        cluster_.run_for(500);
        for (const RaftNode node : lost_) cluster_.lose(node);
        cluster_.network().heal();
        cluster_.run_for(2000);
        cluster_.must(kGateway, Cluster::update({other_}));

        if (repair({*lost_.begin()}))
            cluster_.fail("a repair was accepted although a node is missing");
        if (repair({*lost_.begin(), *lost_.rbegin(), survivor_}))
            cluster_.fail("a running node was given up");
        if (!repair(lost_)) cluster_.fail("the repair was refused");
        cluster_.run_until("the repair", [&] { return is_repaired(); });
        if (!repair(lost_)) cluster_.fail("the repeated repair was refused");
        check_rows();
    }

  private:
    using Cluster = ScriptedCluster;
    static constexpr RaftNode kNodes = 6, kGateway = 1;

    /// Chooses the group that node 1 is not in, and the survivor such that the system group keeps its quorum.
    void choose_roles() {
        const bool is_in_first =
            std::ranges::count(cluster_.voters_of(kFirstCommitGroup), kGateway) > 0;
        group_ = kFirstCommitGroup + is_in_first;
        const GroupId healthy = kFirstCommitGroup + !is_in_first;
        const std::vector<RaftNode> voters = cluster_.voters_of(group_);
        if (voters.size() != 3) return cluster_.fail("the group does not have three voters");
        survivor_ = voters[0];
        lost_ = {voters[1], voters[2]};
        cluster_.move_leader(group_, voters[1]);
        kept_ = cluster_.key_in(group_, 1);
        leaving_ = cluster_.key_in(group_, 2);
        other_ = cluster_.key_in(healthy, 1);
        arriving_ = cluster_.key_in(healthy, 2);
    }

    /// Moves the keys from `key` to the end of its shard into the group of the key `like`.
    void move(const std::string& key, const std::string& like) {
        cluster_.must(kGateway, [this, key, like](Transaction& transaction) {
            return cluster_.at(kGateway).split(key, like, transaction.session().cancel());
        });
        GroupRoutes& routes = cluster_.at(kGateway).cluster().groups().routes();
        cluster_.run_until("the move",
                           [&] { return routes.group_of(key) == routes.group_of(like); });
    }

    bool repair(const std::set<RaftNode>& lost) {
        return cluster_.join(cluster_.spawn(kGateway, [this, lost](Transaction& transaction) {
            PlacementChange order;
            order.kind = PlacementChange::Kind::kRepair;
            order.lost = lost;
            return cluster_.at(kGateway).place(order, transaction.session().cancel());
        }));
    }

    bool is_repaired() {
        const std::vector<GroupRepair> repairs =
            read_group_repairs(cluster_.at(kGateway).store()).value();
        if (repairs.size() != 1 || !repairs[0].is_finished) return false;
        if (repairs[0].survivor != survivor_ ||
            repairs[0].missing_keys.contains(arriving_) != lags_ ||
            repairs[0].missing_keys.contains(kept_) || repairs[0].keys.contains(leaving_))
            cluster_.fail("the report of the repair is wrong");
        return true;
    }

    void check_rows() {
        const std::pair<std::string, int> expected[] = {
            {kept_, lags_ ? 1 : 2}, {leaving_, 2}, {arriving_, lags_ ? 0 : 1}, {other_, 3}};
        cluster_.must(survivor_, Cluster::update({kept_, leaving_, arriving_, other_}));
        move(kept_, other_);
        for (const RaftNode node : {kGateway, survivor_}) {
            for (const auto& each : expected) {
                cluster_.must(node, [this, each](Transaction& transaction) -> Status {
                    if (const int value = TRY(Cluster::select(transaction, each.first));
                        value != each.second + 1)
                        cluster_.fail(fmt::format("row {} is {}", to_hex(each.first), value));
                    return {};
                });
            }
        }
    }

    Cluster cluster_;
    const bool lags_;  // whether the survivor misses the last changes
    GroupId group_ = 0;
    RaftNode survivor_ = 0;
    std::set<RaftNode> lost_;
    std::string kept_, leaving_, arriving_, other_;
};

}  // namespace

bool run_repair_scenarios(std::uint64_t seeds) {
    for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
        RepairScript script(seed);
        script.run();
        fmt::print("repair, seed {}: {}\n", seed,
                   script.failure().empty() ? "passes" : script.failure());
        if (!script.failure().empty()) return false;
    }
    return true;
}

}  // namespace aerolith::sim
