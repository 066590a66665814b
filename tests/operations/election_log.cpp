// What nodes log about joining, elections and leaders.
#include <signal.h>

#include "operations.h"

namespace aerolith::testing {

void election_log(const std::string& binary, const std::string&) {
    Cluster cluster(binary, 3, {kStableLeader, "--commit-groups=2"});
    const auto log_of = [&](int node) { return output_of("cat " + cluster.data(node) + ".log"); };
    const auto await_line = [&](int node, const std::string& part) {
        wait_until([&] { return log_of(node).find(part) != std::string::npos; },
                   [&] { return fmt::format("no \"{}\" in:\n{}", part, log_of(node)); });
    };
    const int joined = cluster.add_node();
    const int leader = cluster.await_leader(joined);
    await_line(joined, fmt::format("node {} is the leader of group 1 in term", leader));
    expect(log_of(joined).find("WARNING") == std::string::npos, log_of(joined));

    Client(cluster.conninfo(joined)).ask("CREATE TABLE t (id int PRIMARY KEY)");
    Client(cluster.conninfo(joined)).ask("ALTER TABLE t SPLIT AT VALUES (1), (2), (3)");
    await_line(joined, "leadership of commit groups has changed: ");
    await(cluster, joined, "SELECT count(*) FROM aerolith.nodes WHERE role = 'voter'", "4");

    cluster.signal(leader, SIGKILL);
    const int next = cluster.await_leader(joined, leader);
    await_line(next, fmt::format(", node {}; waiting for an election", leader));
    await_line(next, fmt::format("node {} (this node) is the leader of group 1 in term", next));
}

}  // namespace aerolith::testing
