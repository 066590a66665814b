#pragma once

#include <memory>

#include "cluster/live/recorder.h"
#include "harness/cluster.h"
#include "harness/connection.h"

namespace aerolith::testing {

/// The nodes that clients may connect to. The set changes while the clients run.
class Entrances {
  public:
    explicit Entrances(const Cluster& cluster);
    void open(int node, std::string conninfo);
    void close(int node);
    /// Returns a node and its connection string. Chooses `preferred` if it is available.
    std::pair<int, std::string> pick(std::mt19937& random, int preferred);

  private:
    std::mutex mutex_;
    std::map<int, std::string> nodes_;
};

/// A client that reads and appends at all isolation levels, and records the results. Some clients move
/// between nodes, and others stay on one node for as long as possible.
class ListClient {
  public:
    /// If `home` is 0, the client moves between nodes.
    ListClient(int number, int home, unsigned seed, Entrances& entrances, Lists& lists,
               Recorder& recorder)
        : number_(number),
          home_(home),
          random_(seed),
          entrances_(entrances),
          lists_(lists),
          recorder_(recorder) {}

    /// Waits for `think_time` between two transactions.
    void run(const std::atomic<bool>& stop, std::chrono::milliseconds think_time);

  private:
    bool chance(unsigned percent) { return random_() % 100 < percent; }
    bool connect();
    void transact();
    void run_block(history::Transaction& transaction);
    void run_single(history::Transaction& transaction);
    /// Runs one operation. Returns false if the transaction has ended and its outcome is recorded.
    bool operate(history::Transaction& transaction);
    bool read(history::Transaction& transaction);
    bool append(history::Transaction& transaction);
    bool append_and_roll_back(history::Transaction& transaction);
    Answer execute(const std::string& sql);
    /// Derives the transaction's outcome from an error in one of its statements or in its COMMIT.
    bool failed(history::Transaction& transaction, const Answer& answer, bool committing);
    void add_read(history::Transaction& transaction, history::Key key, history::List list,
                  history::Instant called);

    int number_;
    int home_;
    std::mt19937 random_;
    Entrances& entrances_;
    Lists& lists_;
    Recorder& recorder_;
    std::unique_ptr<Connection> connection_;
    int node_ = 0;
};

}  // namespace aerolith::testing
