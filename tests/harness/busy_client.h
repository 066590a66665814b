#pragma once

#include <atomic>
#include <random>
#include <string>
#include <thread>

#include "harness/cluster.h"
#include "harness/connection.h"

namespace aerolith::testing {

/// Repeats an action on a background thread until it is stopped, and reconnects if its connection is lost.
/// The destructor of a subclass must call stop().
class BusyClient {
  public:
    virtual ~BusyClient() = default;
    void start(Cluster& cluster, int node);
    /// Stops the thread and returns the number of actions that count() has recorded.
    int stop();
    /// Returns the failure that ended the client, or an empty string. REQUIRES: stop() has returned.
    const std::string& failure() const { return failure_; }

  protected:
    explicit BusyClient(unsigned seed) : random_(seed) {}
    int below(int end) { return std::uniform_int_distribution<int>(0, end - 1)(random_); }
    /// Performs one action. Returns a failure description, which ends the client, or an empty string on
    /// success.
    virtual std::string act(Connection& connection) = 0;
    void count() { ++done_; }

  private:
    void run(Cluster& cluster, int node);

    std::mt19937 random_;
    std::atomic<bool> over_{false};
    std::atomic<int> done_{0};
    std::string failure_;
    std::thread thread_;
};

}  // namespace aerolith::testing
