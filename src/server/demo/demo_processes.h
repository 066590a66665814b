#pragma once

#include "server/demo/demo_cluster.h"

namespace aerolith {

/// Runs each node in its own process and appends its log to nodeN.log. SIGINT or SIGTERM stops the nodes, and a second
/// signal kills them. Fails if all nodes exit without such a signal.
Status run_demo_processes(const DemoCluster& cluster);

}  // namespace aerolith
