// cluster_partition <binary>: see README.md.
#include <fmt/format.h>

#include <chrono>
#include <cstdio>
#include <memory>
#include <set>
#include <stdexcept>

#include "harness/cluster.h"
#include "harness/connection.h"

using namespace aerolith::testing;
using namespace std::chrono_literals;

namespace {

using ConnectionPtr = std::unique_ptr<Connection>;

constexpr int kNodes = 3;
constexpr int kSkipped = 77;  // as CMakeLists.txt has it
constexpr std::size_t kMinWrites = 100;

void expect(bool truth, const std::string& what) {
    if (!truth) throw std::runtime_error(what);
}

ConnectionPtr connect(const Cluster& cluster, int node) {
    std::string problem;
    ConnectionPtr connection = Connection::open(cluster.conninfo(node), &problem);
    expect(connection != nullptr, fmt::format("node {}: {}", node, problem));
    return connection;
}

/// The rows of one table, and what clients were told of them.
class Rows {
  public:
    std::string insertion() { return fmt::format("INSERT INTO t VALUES ({})", ++last_); }
    int last() const { return last_; }

    void note(int row, const Answer& answer) {
        if (answer.ok()) acknowledged_.insert(row);
    }
    std::size_t acknowledged() const { return acknowledged_.size(); }

    void insert(Connection& connection) {
        const Answer answer = connection.execute(insertion());
        expect(answer.ok(), answer.summary());
        note(last_, answer);
    }

    /// Every node has the same, and all that was acknowledged.
    void expect_everywhere(const Cluster& cluster) const {
        Answer first;
        for (int node = 1; node <= kNodes; ++node) {
            Answer answer = connect(cluster, node)->execute("SELECT id FROM t ORDER BY id");
            expect(answer.ok(), fmt::format("node {}: {}", node, answer.summary()));
            std::set<int> there;
            for (const auto& row : answer.rows) there.insert(std::stoi(*row[0]));
            for (int row : acknowledged_)
                expect(there.contains(row),
                       fmt::format("node {}: the acknowledged row {} is lost", node, row));
            if (node == 1)
                first = std::move(answer);
            else
                expect(answer.rows == first.rows, fmt::format("node {} has other rows", node));
        }
    }

  private:
    int last_ = 0;
    std::set<int> acknowledged_;
};

/// Writes until the majority has dropped its connections to `cut_off`. Returns the longest commit.
std::chrono::duration<double> write_at_the_others(const Cluster& cluster, int cut_off, Rows& rows) {
    std::vector<ConnectionPtr> others;
    for (int node = 1; node <= kNodes; ++node) {
        if (node != cut_off) others.push_back(connect(cluster, node));
    }
    std::chrono::duration<double> longest{0};
    const auto insert = [&] {
        const Stopwatch commit;
        rows.insert(*others[rows.acknowledged() % others.size()]);
        longest = std::max(longest, commit.elapsed());
    };
    for (std::size_t i = 0; i < kMinWrites; ++i) insert();
    const std::string disconnected =
        fmt::format("SELECT 1 FROM aerolith.nodes WHERE node = {} AND NOT connected", cut_off);
    for (const ConnectionPtr& other : others)
        wait_until(
            [&] {
                insert();
                return !other->execute(disconnected).rows.empty();
            },
            "an isolated node stays connected");
    return longest;
}

void cut_off(Cluster& cluster, NodeNetwork& network, int node, Rows& rows) {
    const bool led = cluster.leader(node) == node;
    const ConnectionPtr writer = connect(cluster, node), reader = connect(cluster, node);
    network.isolate(node);
    expect(writer->send(rows.insertion()), "the node takes no statement");
    const int doubtful = rows.last();
    const std::size_t before = rows.acknowledged();
    const auto longest = write_at_the_others(cluster, node, rows);
    const std::size_t written = rows.acknowledged() - before;
    expect(written > 0, "the majority does not go on");
    expect(reader->send("SELECT count(*) FROM t"), "the node takes no statement");
    std::optional<Answer> seen = reader->receive(500ms);
    std::optional<Answer> inserted = writer->receive(0ms);
    expect(!seen || !seen->ok(), "a node that is cut off shows what may be old");
    expect(!inserted || !inserted->ok(), "a node that is cut off acknowledges a write");

    network.heal();
    if (!inserted) inserted = writer->receive();
    expect(inserted.has_value(), "a write is not answered after the cut");
    rows.note(doubtful, *inserted);
    if (!seen) seen = reader->receive();
    expect(seen.has_value(), "a query is not answered after the cut");
    expect(!seen->ok() || std::stoul(*seen->rows[0][0]) >= before + written,
           "a node that was cut off shows old rows");
    rows.expect_everywhere(cluster);
    std::printf(
        "%s %d cut off: %zu rows written at the others, the slowest in %.2f s; its own: %s\n",
        led ? "leader" : "follower", node, written, longest.count(), inserted->summary().c_str());
}

void run(const std::string& binary, NodeNetwork& network) {
    Cluster cluster(binary, kNodes, {}, &network);
    const Answer created = connect(cluster, 1)->execute("CREATE TABLE t (id int PRIMARY KEY)");
    expect(created.ok(), created.summary());
    Rows rows;
    const int leader = cluster.await_leader(1);
    expect(leader != 0, "nobody leads");
    cut_off(cluster, network, leader % kNodes + 1, rows);
    cut_off(cluster, network, cluster.await_leader(1), rows);
}

}  // namespace

int main(int argc, char** argv) {
    std::string why_not;
    const std::unique_ptr<NodeNetwork> network = NodeNetwork::create(why_not);
    if (!network) {
        std::printf("skipped: %s\n", why_not.c_str());
        return kSkipped;
    }
    try {
        run(argc > 1 ? argv[1] : "build/release/aerolith", *network);
    } catch (const std::exception& failure) {
        std::printf("FAILED: %s\n", failure.what());
        return 1;
    }
    return 0;
}
