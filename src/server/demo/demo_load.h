#pragma once

#include <atomic>
#include <thread>
#include <vector>

#include "server/demo/demo_cluster.h"

namespace aerolith {

/// Runs a small banking workload on every node of a demo, in the schema `demo` of the database postgres. The size of
/// its tables is bounded. Clients reconnect after a failure, and report only errors that a lost node does not explain.
class DemoLoad {
  public:
    /// Creates the tables if they are missing, and starts the clients. `cluster` must outlive this object.
    explicit DemoLoad(const DemoCluster& cluster);
    /// Waits for the running statements.
    ~DemoLoad() { stop(); }

    /// Lets the clients start no further transaction.
    void stop() { is_stopped_ = true; }

  private:
    void run_client(const DemoNode& node, unsigned seed);
    void report_once(const Error& failure);

    const DemoCluster& cluster_;
    std::atomic<bool> is_stopped_ = false, has_tables_ = false, has_reported_ = false;
    std::vector<std::jthread> clients_;
};

}  // namespace aerolith
