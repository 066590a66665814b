#pragma once

#include <atomic>
#include <set>

#include "cluster/live/list_client.h"

namespace aerolith::testing {

/// Keeps the lists that are in use moving between commit groups, concurrently with the faults. It splits and
/// merges shards, and moves their replicas and leaders, through any node.
class ShardClient {
  public:
    ShardClient(unsigned seed, Entrances& entrances, Lists& lists)
        : random_(seed), entrances_(entrances), lists_(lists) {}

    void run(const std::atomic<bool>& stop);
    /// Prints the numbers of successful statements and of moves. Throws if no keys have moved.
    void check_end() const;

  private:
    void change_shards(Connection& connection);

    std::mt19937 random_;
    Entrances& entrances_;
    Lists& lists_;
    std::map<std::string, int> successes_;
    std::set<std::string> finished_moves_;
};

}  // namespace aerolith::testing
