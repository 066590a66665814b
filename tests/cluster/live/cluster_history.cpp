// cluster_history <binary> [seed] [seconds] [words in the names of faults] [nodes] [think time in ms]:
// see ../README.md.
#include <fmt/format.h>

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <random>
#include <stdexcept>
#include <thread>

#include "cluster/history/checker.h"
#include "cluster/live/faults.h"
#include "cluster/live/job_client.h"
#include "cluster/live/list_archive.h"
#include "cluster/live/list_client.h"
#include "cluster/live/list_table.h"
#include "cluster/live/shard_client.h"
#include "harness/cluster.h"
#include "harness/cluster_queries.h"
#include "harness/node_network.h"
#include "harness/seed.h"

using namespace aerolith::testing;
using namespace std::chrono_literals;
namespace history = aerolith::history;

namespace {

constexpr int kClients = 12;
/// So many of them stay at one node each.
constexpr int kSettled = 6;
/// Runs of so many seconds also have jobs and a commit archive.
constexpr int kSecondsWithJobs = 60;
/// A cluster of this size has several commit groups by default.
constexpr int kNodesWithGroups = 6;
constexpr std::size_t kShown = 20;

struct RunOptions {
    std::string binary;
    unsigned seed;
    int seconds;
    std::string faults_like;
    int nodes;
    std::chrono::milliseconds think_time;
};

void set_up(const Cluster& cluster) {
    auto connection = Connection::open(cluster.conninfo(1));
    expect(connection != nullptr, "node 1 does not answer");
    const Answer answer =
        connection->execute(create_list_tables() + "; CREATE TABLE recovered (n int)");
    expect(answer.ok(), answer.summary());
}

/// Every node answers, and commits, while the clients go on.
void await_recovery(Cluster& cluster, const std::vector<int>& nodes) {
    const Stopwatch recovery;
    for (int node : nodes)
        retry(cluster, node, fmt::format("INSERT INTO recovered VALUES ({})", node));
    report_latency("a commit on every node after the last fault", recovery.elapsed(), 10s);
}

void read_end(const Cluster& cluster, const std::vector<int>& nodes, history::History& seen) {
    seen.final_lists = read_all_lists(cluster.conninfo(nodes[0]));
    seen.complete = true;
    for (int node : nodes)
        expect(read_all_lists(cluster.conninfo(node)) == seen.final_lists,
               fmt::format("nodes {} and {} have different lists", nodes[0], node));
    std::size_t values = 0;
    for (const auto& [key, list] : seen.final_lists) values += list.size();
    std::printf("all nodes have the same %zu lists of %zu values\n", seen.final_lists.size(),
                values);
}

/// For who has to find out what went wrong.
std::string write_down(const history::History& seen, unsigned seed) {
    const std::string path = fmt::format("/tmp/aerolith-history-{}.txt", seed);
    std::ofstream file(path);
    for (std::size_t i = 0; i < seen.transactions.size(); ++i) {
        const history::Transaction& transaction = seen.transactions[i];
        file << fmt::format("T{} {} {}..{} {}\n", i, transaction.client, transaction.begun,
                            transaction.ended,
                            std::array{"committed", "aborted",
                                       "unknown"}[static_cast<std::size_t>(transaction.outcome)]);
        for (const history::Operation& operation : transaction.operations) {
            file << (operation.kind == history::Operation::Kind::kAppend ? "  append " : "  read ")
                 << operation.key << " at " << operation.called << ":";
            if (operation.kind == history::Operation::Kind::kAppend) file << " " << operation.value;
            for (history::Value value : operation.list) file << " " << value;
            file << "\n";
        }
    }
    for (const auto& [key, list] : seen.final_lists) {
        file << "end " << key << ":";
        for (history::Value value : list) file << " " << value;
        file << "\n";
    }
    return path;
}

void report(Recorder& recorder) {
    const Recorder::Counts counts = recorder.counts();
    std::printf("%zu transactions committed, %zu rolled back, %zu with unknown outcome\n",
                counts.committed, counts.aborted, counts.unknown);
    for (const auto& [name, pauses] : recorder.pauses())
        std::printf("  %3d x %-34s longest time without a commit %.2f s\n", pauses.times,
                    name.c_str(), pauses.longest);
    for (const std::string& pause : recorder.long_pauses())
        std::printf("  a commit at %s\n", pause.c_str());
    for (const auto& [what, times] : recorder.errors())
        std::printf("  %5d x %s\n", times, what.c_str());
}

void expect_no_anomaly(const history::History& seen, unsigned seed) {
    const std::vector<history::Anomaly> anomalies = history::check(seen);
    std::printf("%zu anomalies\n", anomalies.size());
    if (anomalies.empty()) return;
    for (std::size_t i = 0; i < anomalies.size() && i < kShown; ++i)
        std::printf("  %s: %s\n", std::string(name(anomalies[i].kind)).c_str(),
                    anomalies[i].what.c_str());
    throw std::runtime_error("the history is in " + write_down(seen, seed));
}

void run(const RunOptions& options) {
    const unsigned seed = options.seed;
    const int seconds = options.seconds;
    const bool has_jobs = seconds >= kSecondsWithJobs,
               has_moves = options.nodes >= kNodesWithGroups;
    std::string why_not;
    std::unique_ptr<NodeNetwork> network = NodeNetwork::create(why_not);
    if (!network) std::printf("links are not cut: %s\n", why_not.c_str());
    if (seed % 2 != 0 && !has_moves) setenv("AEROLITH_COMMIT_GROUPS", "3", 0);
    ListArchive archive(options.binary);
    Cluster cluster(options.binary, options.nodes,
                    has_jobs ? archive.server_options(seconds) : std::vector<std::string>{},
                    network.get());
    set_up(cluster);
    if (has_jobs) archive.start(cluster);
    Lists lists;
    Recorder recorder;
    Entrances entrances(cluster);
    Faults faults(seed, cluster, network.get(), entrances, recorder);
    faults.restrict_to(options.faults_like);
    JobClient jobs(seed, entrances);
    ShardClient shards(seed, entrances, lists);
    std::atomic<bool> stop = false;
    {
        struct Stopper {
            std::atomic<bool>& stop;
            ~Stopper() { stop = true; }
        };
        std::vector<std::jthread> clients;
        Stopper stopper{stop};
        for (int i = 0; i < kClients; ++i)
            clients.emplace_back([&, i] {
                const int home = i < kSettled ? 1 + i % options.nodes : 0;
                ListClient(i, home, seed + static_cast<unsigned>(i) + 1, entrances, lists, recorder)
                    .run(stop, options.think_time);
            });
        if (has_jobs)
            clients.emplace_back([&] { jobs.run(stop, 100ms + 50 * options.think_time); });
        if (has_moves) clients.emplace_back([&] { shards.run(stop); });
        faults.run_until(now() + std::chrono::nanoseconds(std::chrono::seconds(seconds)).count());
        await_recovery(cluster, faults.members());
        stop = true;
    }
    history::History seen = recorder.take_history();
    // Every run starts in crash mode, even if a fault later switches to byzantine mode.
    seen.uses_ssi = true;
    report(recorder);
    read_end(cluster, faults.members(), seen);
    expect_no_anomaly(seen, seed);
    if (has_moves) shards.check_end();
    if (!has_jobs) return;
    jobs.check_end();
    archive.restore_into(seen, cluster, faults.members().front());
    expect_no_anomaly(seen, seed);
}

}  // namespace

int main(int argc, char** argv) {
    const std::string binary = argc > 1 ? argv[1] : "build/release/aerolith";
    const unsigned seed = choose_seed(argc > 2 && std::atol(argv[2]) != 0 ? argv[2] : nullptr);
    const int seconds = argc > 3 ? std::atoi(argv[3]) : 20;
    std::printf("seed %u\n", seed);
    try {
        run({binary, seed, seconds, argc > 4 ? argv[4] : "", argc > 5 ? std::atoi(argv[5]) : 3,
             std::chrono::milliseconds(argc > 6 ? std::atoi(argv[6]) : 0)});
        return 0;
    } catch (const std::exception& failure) {
        std::printf("FAILED: %s\n", failure.what());
        return 1;
    }
}
