#pragma once

#include <functional>
#include <random>

#include "cluster/live/list_client.h"
#include "harness/node_network.h"

namespace aerolith::testing {

/// Injects a sequence of faults that the seed determines, and repairs each after a while.
class Faults {
  public:
    /// If `network` is nullptr, no partitions are injected.
    Faults(unsigned seed, Cluster& cluster, NodeNetwork* network, Entrances& entrances,
           Recorder& recorder);
    /// Restricts later faults to those whose name contains `words`.
    void restrict_to(const std::string& words) { words_ = words; }

    /// Injects faults until `end`. Afterwards, all nodes are running and connected.
    void run_until(history::Instant end);
    /// Returns the current members of the cluster.
    const std::vector<int>& members() const { return members_; }

  private:
    struct Kind {
        std::string name;
        unsigned weight;
        std::function<void()> happen;
    };

    void pause(int at_least_millis, int at_most_millis);
    int some_member() { return members_[random_() % members_.size()]; }
    int leader();
    int follower();
    /// Returns the leader of a random commit group, or any member if none is known.
    int group_leader();
    /// Returns a random set of up to half of the members.
    std::vector<int> some_members();
    void kill(std::vector<int> nodes);
    void stall(int node);
    void isolate(int node);
    void silence(int from, int to);
    void separate(int one, int other);
    /// Cuts all links between `side` and the other members.
    void partition(const std::vector<int>& side);
    void hand_over();
    void stop_and_start(int node);
    void replace_member();
    void change_mode();
    /// Retries the statement until it succeeds on some node.
    void command(const std::string& statement);
    std::vector<Kind> list();

    std::mt19937 random_;
    Cluster& cluster_;
    NodeNetwork* network_;
    Entrances& entrances_;
    Recorder& recorder_;
    std::vector<int> members_;
    std::string words_;
    bool is_byzantine_ = false;
};

}  // namespace aerolith::testing
