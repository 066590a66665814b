#pragma once

#include <array>
#include <atomic>
#include <thread>

#include "operations.h"

namespace aerolith::testing {

/// Clients that write until they are destroyed, and know what they were told. Step n of one adds entry n, deletes
/// an old one and sets its total, which lies in other shards, to n.
class Writers {
  public:
    static constexpr int kCount = 2;
    using Steps = std::array<int, kCount>;

    /// In a cluster of three, any node of which may be killed afterwards.
    static void create_tables(Client& client);
    /// Each at the first of the nodes that takes it, beginning with another one.
    explicit Writers(std::vector<std::string> conninfos);

    Steps acknowledged() const;
    /// Once each has got further than it is now.
    Steps await_steps() const;
    void stop();

  private:
    void run(int writer, const std::stop_token& stop);

    const std::vector<std::string> conninfos_;
    std::array<std::atomic<int>, kCount> acknowledged_{};
    std::vector<std::jthread> threads_;
};

/// What was acknowledged before a moment and after it.
struct Ledger {
    std::string moment;
    Writers::Steps before{}, after{};
};

/// The tables are as at the moment: whole steps, all that were acknowledged, none that was not begun.
void expect_ledger(Client& client, const Ledger& ledger);

}  // namespace aerolith::testing
