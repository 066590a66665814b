#pragma once

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <string>
#include <thread>

#include "harness/cluster.h"

namespace aerolith::testing {

/// Repeatedly transfers leadership to one node, kills that node and restarts it, on a background thread.
class LeaderKiller {
  public:
    /// Starts the first failover immediately and waits for `interval` after each one.
    LeaderKiller(Cluster& cluster, int victim, std::chrono::milliseconds interval);
    ~LeaderKiller();

    /// Postpones leadership transfers and kills until the matching resume(). Restarts the victim at once if it is
    /// down, and returns when all nodes are running. Calls may nest.
    void pause();
    void resume();
    /// Stops the thread and returns the number of kills. Throws std::runtime_error if the victim crashed or did not
    /// restart.
    int finish();

  private:
    void run();
    void stop();
    /// Ends the previous action, then waits for `delay` and for the end of any pause. Returns false when stopped.
    bool begin_action_after(std::chrono::milliseconds delay);
    bool make_leader();
    void kill_and_restart();

    Cluster& cluster_;
    const int victim_;
    const std::chrono::milliseconds interval_;
    int kills_ = 0;        // owned by the thread until it is joined
    std::string failure_;  // likewise
    std::mutex mutex_;
    std::condition_variable changed_;
    int pauses_ = 0;
    bool is_acting_ = false;
    bool is_stopped_ = false;
    std::thread thread_;
};

}  // namespace aerolith::testing
