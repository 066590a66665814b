// Checks that row locks and commits outlast crashes and delays.
#include "sim/transactions/group_scenarios.h"
#include "sim/transactions/scripted_cluster.h"

namespace aerolith::sim {
namespace {

class LockScripts {
  public:
    explicit LockScripts(std::uint64_t seed)
        : cluster_(seed, kNodes, 2, GroupGuard::kNone, ReplicationMode::kCrash) {
        cluster_.move_leader(kSystemGroup, kOracle);
        cluster_.move_leader(kGroupA, kLeaderA);
        cluster_.move_leader(kGroupB, kLeaderB);
    }
    const std::string& failure() const { return cluster_.failure(); }

    /// Two leaders crash in turn while a transaction is idle with a locked row.
    void crash_leaders() {
        const Cluster::Task holder =
            cluster_.spawn(kGateway, [this](Transaction& transaction) -> Status {
                TRY(Cluster::increment(transaction, a_));
                for (is_paused_ = true; is_paused_ && failure().empty();)
                    Cluster::pass_simulated_time(std::chrono::milliseconds(5));
                return transaction.commit();
            });
        cluster_.run_until("the lock", [&] { return is_paused_; });
        for (const RaftNode leader : {kLeaderA, kLeaderB}) {
            cluster_.move_leader(kGroupA, leader);
            cluster_.restart(leader);
            cluster_.await_leader(kGroupA);
            if (try_lock()) cluster_.fail("the row was locked twice");
        }
        is_paused_ = false;
        if (!cluster_.join(holder)) cluster_.fail("the holder failed");
        if (!try_lock()) cluster_.fail("the row has stayed locked");
    }

    /// One participant's vote takes longer than all timeouts, although its leader answers.
    void delay_commit() {
        cluster_.hold([](const Message& each) {
            return Cluster::is(each, Message::Kind::kRequest, LeaderRequest::kIssueTimestamps) &&
                   each.caller == kLeaderB;
        });
        const Cluster::Task writer = cluster_.spawn(kGateway, Cluster::update({a_, b_}));
        cluster_.await_held();
        cluster_.run_for(100);
        const std::int64_t began = cluster_.clock().monotonic_nanos();
        if (try_lock()) cluster_.fail("the row was locked twice");
        if (cluster_.clock().monotonic_nanos() - began > 200'000'000)
            cluster_.fail("SKIP LOCKED has waited");
        cluster_.run_for(12'000);
        cluster_.release();
        if (!cluster_.join(writer)) cluster_.fail("the slow commit failed");
        cluster_.must(kOracle, [this](Transaction& transaction) -> Status {
            for (const std::string& key : {a_, b_})
                if (TRY(Cluster::select(transaction, key)) != 1)
                    cluster_.fail("the commit was not applied once");
            return {};
        });
    }

  private:
    using Cluster = ScriptedCluster;
    using Message = Cluster::Message;
    static constexpr RaftNode kLeaderA = 1, kOracle = 2, kLeaderB = 3, kGateway = 4, kNodes = 4;
    static constexpr GroupId kGroupA = kSystemGroup + 1, kGroupB = kSystemGroup + 2;

    /// Returns whether another transaction gets the first row with SKIP LOCKED.
    bool try_lock() {
        is_locked_ = false;
        cluster_.must(kOracle, [this](Transaction& transaction) -> Status {
            TRY(transaction.begin_statement());
            is_locked_ =
                TRY(transaction.lock_row(a_, RowLockMode::kUpdate, WaitPolicy::kSkipLocked)) !=
                LockOutcome::kNotAvailable;
            return {};
        });
        return is_locked_;
    }

    bool is_paused_ = false, is_locked_ = false;
    Cluster cluster_;
    const std::string a_ = cluster_.key_in(kGroupA), b_ = cluster_.key_in(kGroupB);
};

}  // namespace

bool run_lock_scenarios() {
    const auto passes = [](std::string_view name, void (LockScripts::*script)()) {
        LockScripts scripts(1);
        (scripts.*script)();
        fmt::print("{}: {}\n", name, scripts.failure().empty() ? "passes" : scripts.failure());
        return scripts.failure().empty();
    };
    return passes("locks after crashes", &LockScripts::crash_leaders) &&
           passes("slow commit", &LockScripts::delay_commit);
}

}  // namespace aerolith::sim
