#pragma once

#include <vector>

#include "harness/node_network.h"
#include "harness/process.h"
#include "harness/server.h"

namespace aerolith::testing {

/// Server option for tests that an unintended election would fail. Failovers take seconds with it.
inline constexpr const char* kStableLeader = "--timeout-scale=5";

/// Several nodes of ours on this machine, each a process that a test may end as it likes. Nodes are
/// numbered from 1; the first founds the cluster.
class Cluster {
  public:
    /// Starts them and waits until all answer and vote. They talk over the network, if there is one, which
    /// must outlive them. `configuration`: more lines of their node.conf.
    Cluster(std::string binary, int nodes, std::vector<std::string> options = {},
            NodeNetwork* network = nullptr, std::string configuration = "");
    ~Cluster();

    int size() const { return static_cast<int>(nodes_.size()); }
    std::string conninfo(int node) const;
    /// The node that the others follow, as `asked` sees it; 0: none.
    int leader(int asked);
    /// The same once there is one.
    int await_leader(int asked, int other_than = 0);

    /// More lines of the node.conf of nodes that are added from here on.
    void configure(std::string configuration) { configuration_ = std::move(configuration); }
    /// One more node, which joins; waits until it answers. `told_of`: the only other node that it
    /// knows at first; 0: all.
    int add_node(int told_of = 0);
    /// The first node of a cluster that has none, with the data of a database on its own, which move.
    void add_founder(const std::string& data_directory);
    void start(int node);
    /// With more options, this once.
    void start(int node, const std::vector<std::string>& options);
    /// What is started from here on is this program.
    void upgrade_to(std::string binary) { binary_ = std::move(binary); }
    /// Throws when it ended though nobody asked it to.
    void expect_running(int node);
    void wait_until_it_answers(int node);
    /// Waits until the node exits without having been signalled.
    void wait_for_exit(int node);
    /// SIGKILL and SIGTERM end it, and this waits for that.
    void signal(int node, int signal);
    /// Everything it has stored is gone. REQUIRES: it does not run.
    void wipe(int node);
    std::string log_tail(int node) const;
    /// A node's data directory, and the directory with the authority's certificate.
    std::string data(int node) const;
    std::string authority() const { return directory_.path() + "/ca"; }

  private:
    struct Node {
        int port = 0;
        int peer_port = 0;
        pid_t process = -1;
    };

    std::string log(int node) const { return data(node) + ".log"; }
    std::string address(int node) const;
    void prepare(int node, int told_of = 0);
    void run(std::vector<std::string> arguments);

    std::string binary_;
    std::vector<std::string> options_;
    NodeNetwork* network_;
    std::string configuration_;
    TemporaryDirectory directory_;
    std::vector<Node> nodes_;
};

}  // namespace aerolith::testing
