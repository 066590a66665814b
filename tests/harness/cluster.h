#pragma once

#include <vector>

#include "harness/node_network.h"
#include "harness/process.h"
#include "harness/server.h"

namespace aerolith::testing {

/// Server option for tests that an unintended election would fail. Failovers take seconds with it.
inline constexpr const char* kStableLeader = "--timeout-scale=5";

/// A cluster of AerolithDB processes on this machine, which a test can stop, kill and restart. Nodes are
/// numbered from 1, and node 1 bootstraps the cluster.
class Cluster {
  public:
    /// Starts the nodes and waits until all of them accept queries and have joined. If `network` is given, the
    /// nodes communicate through it, and it must outlive the cluster. `configuration` is appended to each
    /// node.conf.
    Cluster(std::string binary, int nodes, std::vector<std::string> options = {},
            NodeNetwork* network = nullptr, std::string configuration = "");
    ~Cluster();

    int size() const { return static_cast<int>(nodes_.size()); }
    std::string conninfo(int node) const;
    /// Returns the leader known to node `asked`, or 0 if there is none.
    int leader(int asked);
    /// Waits until node `asked` knows a leader that is not `other_than`, and returns that leader.
    int await_leader(int asked, int other_than = 0);

    /// Sets the extra node.conf lines for nodes that are added later.
    void configure(std::string configuration) { configuration_ = std::move(configuration); }
    /// Adds a node, waits until it accepts queries, and returns its number. `told_of` is the only peer in its
    /// initial configuration; 0 means all nodes.
    int add_node(int told_of = 0);
    /// Bootstraps an empty cluster from the data directory of a standalone server. The directory is moved.
    void add_founder(const std::string& data_directory);
    void start(int node);
    /// Starts the node with extra options, which apply to this start only.
    void start(int node, const std::vector<std::string>& options);
    /// Sets the server binary for all later starts.
    void upgrade_to(std::string binary) { binary_ = std::move(binary); }
    /// Throws if the node has exited unexpectedly.
    void expect_running(int node);
    void wait_until_it_answers(int node);
    /// Waits until the node exits without having been signalled.
    void wait_for_exit(int node);
    /// Sends a signal to the node. For SIGKILL and SIGTERM, also waits until the process has exited.
    void signal(int node, int signal);
    /// Deletes all data that the node has stored. REQUIRES: the node is stopped.
    void wipe(int node);
    std::string log_tail(int node) const;
    /// Return a node's data directory, and the directory of the cluster's CA certificate.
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
    /// Approves the admission of a new node on the other nodes, until it is a member.
    void admit(int node);
    void run(std::vector<std::string> arguments);

    std::string binary_;
    std::vector<std::string> options_;
    NodeNetwork* network_;
    std::string configuration_;
    TemporaryDirectory directory_;
    std::vector<Node> nodes_;
};

}  // namespace aerolith::testing
