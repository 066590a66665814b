#pragma once

#include <atomic>

#include "cluster/live/list_client.h"
#include "harness/server.h"

namespace aerolith::testing {

/// Backs the cluster up, and has the lists' table indexed and written anew, again and again at any node.
class JobClient {
  public:
    JobClient(unsigned seed, Entrances& entrances) : random_(seed), entrances_(entrances) {}

    void run(const std::atomic<bool>& stop);
    /// Throws unless all jobs end by themselves, and the newest backup is whole.
    void check_end();

  private:
    std::string next_statement();
    std::string place() const { return "'file://" + backups_.path() + "'"; }

    std::mt19937 random_;
    Entrances& entrances_;
    const TemporaryDirectory backups_;
};

}  // namespace aerolith::testing
