#pragma once

#include <string>
#include <vector>

#include "cluster/node_identity.h"

namespace aerolith {

struct DemoOptions {
    int nodes = 3;
    /// Empty: a new one in /tmp.
    std::string directory;
    int port = 5433;
    /// Nothing: as it was, or crash.
    std::optional<ReplicationMode> replication;
    /// More options of `aerolith start`, for every node.
    std::vector<std::string> node_options;
};

struct DemoNode {
    RaftNode number = 0;
    std::string data_directory;
    int port = 0;
    int http_port = 0;  ///< 0: none
};

/// A cluster on one machine: directory/ca, directory/node1, directory/node2 ...
struct DemoCluster {
    std::string directory;
    std::string socket_directory;
    std::vector<DemoNode> nodes;
    std::vector<std::string> node_options;  ///< as in DemoOptions
};

/// Makes certificates and configurations where they are missing. Fails when a port is taken.
Result<DemoCluster> prepare_demo(const DemoOptions& options);

}  // namespace aerolith
