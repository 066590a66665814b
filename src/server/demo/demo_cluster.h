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
};

struct DemoNode {
    RaftNode number = 0;
    std::string data_directory;
    int port = 0;
    int http_port = 0;  ///< 0 disables HTTP
};

/// A cluster on one machine, stored in directory/ca, directory/node1, directory/node2 and so on.
struct DemoCluster {
    std::string directory;
    std::string socket_directory;
    std::vector<DemoNode> nodes;
    std::vector<std::string> node_options;  ///< extra options for `aerolith start`
};

/// Creates any missing certificates and writes the node configurations. Fails if a port is in use, or if an existing
/// cluster has a different number of nodes or replication mode.
Result<DemoCluster> prepare_demo(const DemoOptions& options);

}  // namespace aerolith
