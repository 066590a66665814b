#pragma once

#include "harness/cluster_queries.h"

// The tests that kill no node, and need three nodes with the default options. They run one after another on one cluster.
namespace aerolith::testing {

void test_sessions(Cluster& cluster);
/// Activates commit groups.
void test_messages(Cluster& cluster);

using ConnectionPtr = std::unique_ptr<Connection>;

/// `more` is appended to the connection string.
inline ConnectionPtr connect(const Cluster& cluster, int node, const std::string& more = {}) {
    std::string problem;
    ConnectionPtr connection = Connection::open(cluster.conninfo(node) + " " + more, &problem);
    expect(connection != nullptr, problem);
    return connection;
}

}  // namespace aerolith::testing
