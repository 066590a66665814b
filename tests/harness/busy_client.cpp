#include "harness/busy_client.h"

namespace aerolith::testing {

void BusyClient::start(Cluster& cluster, int node) {
    thread_ = std::thread([this, &cluster, node] { run(cluster, node); });
}

int BusyClient::stop() {
    over_.store(true);
    if (thread_.joinable()) thread_.join();
    return done_;
}

void BusyClient::run(Cluster& cluster, int node) {
    std::unique_ptr<Connection> connection;
    while (!over_.load() && failure_.empty()) {
        if (!connection || !connection->alive())
            connection = Connection::open(cluster.conninfo(node));
        if (connection) failure_ = act(*connection);
        pace_client();
    }
}

}  // namespace aerolith::testing
