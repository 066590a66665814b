#pragma once

#include <atomic>

#include "cluster/live/list_client.h"
#include "harness/server.h"

namespace aerolith::testing {

/// Repeatedly backs up the cluster, and indexes and rewrites the lists' table, through any node.
class JobClient {
  public:
    JobClient(unsigned seed, Entrances& entrances) : random_(seed), entrances_(entrances) {}

    /// Waits for `think_time` between two jobs.
    void run(const std::atomic<bool>& stop, std::chrono::milliseconds think_time);
    /// Throws unless all jobs finish without intervention and the newest backup is intact.
    void check_end();

  private:
    std::string next_statement();
    std::string place() const { return "'file://" + backups_.path() + "'"; }

    std::mt19937 random_;
    Entrances& entrances_;
    const TemporaryDirectory backups_;
};

}  // namespace aerolith::testing
