// idle_groups [groups, 512] [seconds, 10]: many idle groups on three nodes, here one process without
// a network, elect leaders and quiesce. In bench/latency.sh their CPU time is also measured, for
// the given number of seconds, and must stay below 5 % of a core per node.
#include <sys/resource.h>
#include <unistd.h>

#include <cstdio>
#include <filesystem>

#include "cluster/groups/replica_groups.h"
#include "cluster/state/state_names.h"
#include "common/timing_for_test.h"
#include "runtime/disk.h"
#include "storage/memory_store.h"

using namespace aerolith;

namespace {

constexpr RaftNode kNodes = 3;
constexpr double kMaxPercent = 5;

class Node {
  public:
    using Deliver = std::function<void(RaftNode from, RaftNode to, const std::string& message)>;

    Node(RaftNode id, const std::string& directory, RaftMillis quiesce_after,
         const std::vector<Shard>& map, Deliver deliver)
        : log_(open_segment_log(directory, {}, system_runtime()).value()),
          store_(std::make_unique<MemoryStore>(std::make_shared<MemoryStoreImage>())) {
        write_state(map);
        ReplicaGroupsOptions options;
        options.replica.raft.self = id;
        options.replica.raft.election_timeout = testing::is_latency_benchmark() ? 400 : 2000;
        options.replica.raft.heartbeat = 50;
        options.replica.quiesce_after = quiesce_after;
        groups_ = std::make_unique<ReplicaGroups>(
            std::move(options), store_, *log_, system_runtime(),
            [id, deliver = std::move(deliver)](RaftNode to, const std::string& message) {
                deliver(id, to, message);
            },
            [](RaftNode, const std::string&, auto done) {
                done(Error(SqlState::kCannotConnectNow, "nobody is asked here"));
            });
    }

    ReplicaGroups& groups() { return *groups_; }
    bool is_led() {
        return std::ranges::all_of(groups_->all(), [](const std::shared_ptr<RaftReplica>& replica) {
            return replica->leadership().leader != 0;
        });
    }
    std::size_t resting() {
        return static_cast<std::size_t>(std::ranges::count_if(
            groups_->all(),
            [](const std::shared_ptr<RaftReplica>& replica) { return replica->is_quiesced(); }));
    }

  private:
    void write_state(const std::vector<Shard>& map) {
        RaftConfiguration members;
        for (RaftNode node = 1; node <= kNodes; ++node) members.push_back({node, RaftRole::kVoter});
        ApplyBatch batch(store_, false);
        batch.put_state(state_names::kShardMap, ShardMap::encode(map));
        for (const Shard& shard : map)
            batch.put_state(state_names::applied(shard.group),
                            encode_applied(first_state(shard.group, members, 1)));
        (void)batch.commit();
        (void)store_.engine().flush();
    }

    std::unique_ptr<LogStore> log_;
    MvccStore store_;
    std::unique_ptr<ReplicaGroups> groups_;
};

std::vector<Shard> shards(std::uint64_t count) {
    std::vector<Shard> map;
    for (std::uint64_t group = 1; group <= count; ++group) {
        std::string start, end;
        if (group > 1) append_big(start, static_cast<std::uint32_t>(group));
        if (group < count) append_big(end, static_cast<std::uint32_t>(group + 1));
        map.push_back({{group}, group, start, end});
    }
    return map;
}

double cpu_seconds() {
    rusage used{};
    getrusage(RUSAGE_SELF, &used);
    return static_cast<double>(used.ru_utime.tv_sec + used.ru_stime.tv_sec) +
           static_cast<double>(used.ru_utime.tv_usec + used.ru_stime.tv_usec) / 1e6;
}

/// Returns the percentage of a core that each node uses.
double sample_cpu(int seconds) {
    testing::inject_delay(std::chrono::seconds(2));  // warm-up
    const double before = cpu_seconds();
    testing::inject_delay(std::chrono::seconds(seconds));
    return (cpu_seconds() - before) / seconds / kNodes * 100;
}

/// Returns sample_cpu(), 0 if `seconds` is 0, or -1 if the groups do not settle.
double measure(std::uint64_t groups, int seconds, RaftMillis quiesce_after) {
    const std::string directory =
        (std::filesystem::temp_directory_path() / fmt::format("idle_groups_{}", getpid())).string();
    std::filesystem::remove_all(directory);
    std::vector<std::unique_ptr<Node>> nodes;
    auto deliver = [&nodes](RaftNode from, RaftNode to, const std::string& message) {
        nodes[to - 1]->groups().receive(from, message);
    };
    for (RaftNode id = 1; id <= kNodes; ++id)
        nodes.push_back(std::make_unique<Node>(id, fmt::format("{}/{}", directory, id),
                                               quiesce_after, shards(groups), deliver));
    for (auto& node : nodes) {
        if (!node->groups().open().ok()) return -1;
    }
    for (auto& node : nodes) node->groups().start();
    const auto is_settled = [&](const auto& node) {
        return node->is_led() &&
               (quiesce_after == 0 || node->resting() + 1 >= node->groups().list().size());
    };
    bool led = testing::eventually([&] { return std::ranges::all_of(nodes, is_settled); });
    const double used = seconds > 0 ? sample_cpu(seconds) : 0;
    for (auto& node : nodes) {
        if (seconds > 0) led = led && node->is_led();
        std::printf("node: %zu of %zu replicas rest\n", node->resting(),
                    node->groups().list().size());
    }
    for (auto& node : nodes) node->groups().stop();
    nodes.clear();
    std::filesystem::remove_all(directory);
    return led ? used : -1;
}

}  // namespace

int main(int argc, char** argv) {
    const std::uint64_t groups = argc > 1 ? std::strtoull(argv[1], nullptr, 10) : 512;
    const int seconds = argc > 2 ? std::atoi(argv[2]) : 10;
    if (!testing::is_latency_benchmark()) return measure(groups, 0, 1000) < 0 ? 1 : 0;
    const double awake = measure(groups, seconds, 0);
    const double resting = measure(groups, seconds, 1000);
    std::printf("%llu groups, percent of a core per node: %.2f awake, %.2f resting\n",
                static_cast<unsigned long long>(groups), awake, resting);
    return resting >= 0 && resting < kMaxPercent ? 0 : 1;
}
