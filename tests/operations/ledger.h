#pragma once

#include <array>
#include <atomic>
#include <thread>

#include "operations.h"

namespace aerolith::testing {

/// Clients that write until they are destroyed, and record which commits were acknowledged. Step n of a
/// client inserts entry n, deletes an old entry, and sets the client's total, which is in another shard, to
/// n.
class Writers {
  public:
    static constexpr int kCount = 2;
    using Steps = std::array<int, kCount>;

    /// Creates the tables in a three-node cluster, so that any one node may be killed afterwards.
    static void create_tables(Client& client);
    /// Starts the clients. Each connects to the first node that accepts it, and each tries a different node
    /// first.
    explicit Writers(std::vector<std::string> conninfos);

    Steps acknowledged() const;
    /// Waits until every client has made further progress, and returns their steps.
    Steps await_steps() const;
    void stop();

  private:
    void run(int writer, const std::stop_token& stop);

    const std::vector<std::string> conninfos_;
    std::array<std::atomic<int>, kCount> acknowledged_{};
    std::vector<std::jthread> threads_;
};

/// The steps that were acknowledged before and after a point in time.
struct Ledger {
    std::string moment;
    Writers::Steps before{}, after{};
};

/// Checks that the tables match the point in time: they contain only whole steps, all acknowledged steps, and
/// no step that had not begun.
void expect_ledger(Client& client, const Ledger& ledger);

}  // namespace aerolith::testing
