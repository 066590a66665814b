#pragma once

#include <string>
#include <vector>

#include "cluster/membership/node_identity.h"

namespace aerolith {

struct DemoOptions {
    int nodes = 3;
    /// If empty, a new directory is created in /tmp.
    std::string directory;
    int port = 5433;
    /// The replication mode. If `nullopt`, an existing cluster keeps its mode and a new one uses
    /// ReplicationMode::kCrash.
    std::optional<ReplicationMode> replication;
    /// Additional options for `aerolith start` on every node.
    std::vector<std::string> node_options;
    std::string password_file;  ///< see read_given_password()
    bool has_load = false;
    int load_rate = 200;  ///< transactions per second of all clients together
};

struct DemoNode {
    RaftNode number = 0;
    std::string data_directory;
    int port = 0;
    int http_port = 0;
};

/// A cluster on one machine, stored in directory/ca, directory/node1, directory/node2 and so on.
struct DemoCluster {
    std::string directory;
    std::string socket_directory;
    std::vector<DemoNode> nodes;
    std::vector<std::string> node_options;  ///< extra options for `aerolith start`
    bool is_password_given = false;
    int load_rate = 0;  ///< transactions per second; 0 runs no workload
};

/// Creates any missing certificates and writes the node configurations. Fails if a port is in use, or if an existing
/// cluster has a different number of nodes or replication mode.
Result<DemoCluster> prepare_demo(const DemoOptions& options);

}  // namespace aerolith
