// Races that random faults rarely produce. Each script returns whether a client has observed its anomaly.
#include "sim/transactions/group_scenarios.h"
#include "sim/transactions/scripted_cluster.h"
#include "txn/group_service/group_service.h"

namespace aerolith::sim {
namespace {

class GuardScripts {
  public:
    GuardScripts(std::uint64_t seed, GroupGuard disabled) : cluster_(seed, kNodes, 2, disabled) {
        cluster_.move_leader(kSystemGroup, kOracle);
        cluster_.move_leader(kGroupA, kLeaderA);
        cluster_.move_leader(kGroupB, kLeaderB);
    }
    const std::string& failure() const { return cluster_.failure(); }

    /// A snapshot is taken while the reply with an earlier commit timestamp is on its way.
    bool snapshot_changes() {
        cluster_.hold([](const Message& each) {
            return Cluster::is(each, kReply, LeaderRequest::kIssueTimestamps);
        });
        const Cluster::Task writer = cluster_.spawn(kGateway, Cluster::update({a_}));
        cluster_.await_held();
        const Cluster::Task reader =
            cluster_.spawn(kLeaderB, [this, writer](Transaction& transaction) -> Status {
                const Snapshot snapshot = TRY(transaction.begin_statement());
                first_ = TRY(Cluster::get(transaction, snapshot, a_));
                while (!*writer) Cluster::pass_simulated_time(kPoll);
                second_ = TRY(Cluster::get(transaction, snapshot, a_));
                return {};
            });
        cluster_.run_for(100);
        cluster_.release();
        if (!cluster_.join(reader)) cluster_.fail("the reader failed");
        return first_ != second_;
    }

    /// A commit is marked after a snapshot, while an earlier request for timestamps is unanswered.
    bool commit_joins_earlier_request() {
        cluster_.hold([](const Message& each) {
            return Cluster::is(each, kReply, LeaderRequest::kIssueTimestamps);
        });
        cluster_.spawn(kGateway, Cluster::update({cluster_.key_in(kGroupA, 1)}));
        cluster_.await_held();
        return snapshot_changes_during([&] {
            const Cluster::Task writer = cluster_.spawn(kGateway, Cluster::update({a_}));
            cluster_.run_for(50);
            cluster_.release();
            if (!cluster_.join(writer)) cluster_.fail("the writer failed");
        });
    }

    /// The next oracle's clock is behind the last snapshot of its predecessor.
    bool timestamps_fall() {
        cluster_.clock().set_wall_off(1'500'000);
        return snapshot_changes_during([&] {
            cluster_.clock().set_wall_off(-1'500'000);
            cluster_.move_leader(kSystemGroup, kLeaderA);
            cluster_.must(kLeaderA, Cluster::update({a_}));
        });
    }

    /// A group publishes resolved timestamps while a commit is pending, and a member then reads locally.
    bool commit_is_below_resolved() {
        cluster_.hold([](const Message& each) {
            return Cluster::is(each, kReply, LeaderRequest::kIssueTimestamps);
        });
        const Cluster::Task writer = cluster_.spawn(kGateway, Cluster::update({a_}));
        cluster_.await_held();
        const Cluster::Task reader =
            cluster_.spawn(kLeaderB, [this, writer](Transaction& transaction) -> Status {
                const Snapshot snapshot = TRY(transaction.begin_statement());
                Cluster::pass_simulated_time(60 * kPoll);
                first_ = TRY(Cluster::get(transaction, snapshot, a_));
                while (!*writer) Cluster::pass_simulated_time(kPoll);
                Cluster::pass_simulated_time(20 * kPoll);
                second_ = TRY(Cluster::get(transaction, snapshot, a_));
                return {};
            });
        cluster_.run_for(400);
        cluster_.release();
        if (!cluster_.join(reader)) cluster_.fail("the reader failed");
        return first_ != second_;
    }

    /// A group's leader collects garbage while another node holds the end of the commit archive.
    bool archive_has_gap() {
        cluster_.run_for(500);
        cluster_.at(kLeaderA).collect();  // the first horizon after a start ignores other nodes
        const Cluster::Task archiver =
            cluster_.spawn(kOracle, [this](Transaction& transaction) -> Status {
                const Timestamp from = TRY(transaction.begin_statement()).timestamp;
                pause_task();
                TransactionManager& manager = cluster_.at(kOracle).transactions();
                return manager.rows().scan_changes(
                    from, manager.visible(), [](const VersionLife&) { return Status(); },
                    transaction.session().cancel());
            });
        cluster_.run_until("the snapshot", [&] { return is_paused_; });
        for (int i = 0; i < 2; ++i) cluster_.must(kGateway, Cluster::update({a_}));
        cluster_.run_for(500);
        cluster_.at(kLeaderA).collect();
        is_paused_ = false;
        return !cluster_.join(archiver);
    }

    /// Recovery asks a participant for its vote before the gateway's request arrives there.
    bool commit_is_partial() {
        cluster_.hold([](const Message& each) {
            return Cluster::is(each, kRequest, GroupMessage::kVote) && each.caller == kGateway &&
                   each.callee == kLeaderB;
        });
        cluster_.observe = [this](const Message& each) {
            if (Cluster::is(each, kReply, GroupMessage::kVote) && each.caller == kLeaderA)
                cluster_.release();
        };
        const int expected =
            cluster_.join(cluster_.spawn(kGateway, Cluster::update({a_, b_}))) ? 1 : 0;
        return select_at(kOracle, a_) != expected || select_at(kOracle, b_) != expected;
    }

    /// One group refuses, and the other does not learn of it. It would commit if the first were then lost.
    bool error_precedes_abort() {
        cluster_.hold([this](const Message& each) {
            if (Cluster::is(each, kReply, GroupMessage::kVote) && each.caller == kLeaderA)
                return true;
            if (Cluster::is(each, kOneWay, GroupMessage::kResolve)) return true;
            if (!Cluster::is(each, kRequest, GroupMessage::kVote) || each.callee != kLeaderB ||
                has_refused_)
                return false;
            delayed_ = each.request;
            return true;
        });
        const Cluster::Task writer = cluster_.spawn(kGateway, Cluster::update({a_, b_}));
        cluster_.await_held();
        cluster_.run_for(50);
        // As a leader does that has given up on the gateway
        cluster_.must(kLeaderB, [this](Transaction& transaction) -> Status {
            RequestGroupVote refusal;
            refusal.id =
                TRY(decode_fields<RequestGroupVote>(delayed_.substr(1 + sizeof(GroupId)))).id;
            TRY(cluster_.at(kLeaderB).cluster().groups().leader(kGroupB)->serve(
                refusal, transaction.session().cancel()));
            return {};
        });
        has_refused_ = true;
        if (cluster_.join(writer)) cluster_.fail("the commit was not refused");
        return failure().empty() && (*writer)->error().state() != outcome_unknown().state();
    }

    /// A leader gives up on a gateway, grants its lock to another transaction, and crashes.
    bool revoked_lock_returns() {
        cluster_.hold([](const Message& each) {
            return Cluster::is(each, kRequest, GroupMessage::kRunning);
        });
        const Cluster::Task first =
            cluster_.spawn(kGateway, [this](Transaction& transaction) -> Status {
                TRY(Cluster::increment(transaction, a_));
                pause_task();
                return transaction.commit();
            });
        cluster_.run_until("the lock", [&] { return is_paused_; });
        cluster_.must(kLeaderB, Cluster::update({a_}));
        cluster_.release();
        cluster_.restart(kLeaderA);
        cluster_.await_leader(kGroupA);
        is_paused_ = false;
        const int commits = cluster_.join(first) ? 2 : 1;
        return select_at(kOracle, a_) != commits;
    }

    /// A leader is replaced while it takes its followers for busy, because the beginnings of messages keep arriving.
    bool deposed_leader_reads() {
        TransactionNode& deposed = cluster_.at(kLeaderA);
        cluster_.network().isolate(kLeaderA, kNodes);
        // The next leader serves only after it has given up on inheriting the locks.
        cluster_.run_until("the next leader", [&] {
            for (RaftNode other = 1; other <= kNodes; ++other)
                deposed.groups().record_contact(other);
            ReplicaNode* next = cluster_.leader(kGroupA);
            return next && next != &deposed &&
                   cluster_.at(next->id()).cluster().groups().leader(kGroupA) != nullptr;
        });
        cluster_.must(kGateway, Cluster::update({a_}));
        // The catalog does not change here, so the statement can do without a lease on it.
        const Cluster::Task reader =
            cluster_.spawn(kLeaderA, [this](Transaction& transaction) -> Status {
                const Snapshot snapshot = TRY(transaction.begin_point_statement(a_, std::nullopt));
                first_ = TRY(Cluster::get(transaction, snapshot, a_));
                return {};
            });
        cluster_.run_for(10);
        cluster_.network().heal();
        return cluster_.join(reader) && first_ != 1;
    }

    /// A commit request arrives after its gateway has lost the table lock to another transaction.
    bool locked_table_changes() {
        cluster_.hold(
            [](const Message& each) { return Cluster::is(each, kRequest, GroupMessage::kVote); });
        cluster_.spawn(kGateway, Cluster::update({a_}));
        cluster_.await_held();
        cluster_.network().isolate(kGateway, kNodes);
        cluster_.must(kOracle, [this](Transaction& transaction) -> Status {
            TRY(transaction.lock_relation(Cluster::kTable, RelationLockMode::kAccessExclusive));
            first_ = TRY(Cluster::select(transaction, a_));
            cluster_.release();
            Cluster::pass_simulated_time(20 * kPoll);
            second_ = TRY(Cluster::select(transaction, a_));
            return {};
        });
        return first_ != second_;
    }

    /// A commit is acknowledged at the timestamp of one group, while the other group does not know the outcome.
    bool point_read_is_stale() { return misses_pending_commit(select(a_)); }
    bool provisional_read_misses_pending() { return misses_pending_commit(select_provisionally()); }

    /// A gateway has not heard of a commit that another one has acknowledged.
    bool provisional_read_misses_version() {
        const Cluster::Task reader = cluster_.spawn(kGateway, select_provisionally(true));
        cluster_.run_until("the snapshot", [&] { return is_paused_; });
        cluster_.must(kLeaderA, Cluster::update({a_}));
        is_paused_ = false;
        return cluster_.join(reader) && first_ != 1;
    }

    bool misses_pending_commit(ScriptedCluster::Body read) {
        (void)select_at(kLeaderA, a_);  // gets the leases
        cluster_.hold([this](const Message& each) {
            if (!Cluster::is(each, kOneWay, GroupMessage::kResolve) || each.callee != kLeaderA)
                return false;
            delayed_ = each.request;
            return true;
        });
        cluster_.must(kGateway, Cluster::update({a_, b_}));
        cluster_.await_held();
        // The first group's own timestamp is lower, so a read at it misses the commit.
        const Cluster::Task reader = cluster_.spawn(kLeaderA, std::move(read));
        cluster_.run_for(5);
        cluster_.at(kLeaderA).cluster().group_service().received(kGateway, delayed_);
        return cluster_.join(reader) && first_ != 1;
    }

    /// The catalog changes while a node with a lease is cut off.
    bool catalog_is_stale() {
        cluster_.run_for(1000);         // the grace period of the term
        (void)select_at(kGateway, a_);  // gets the leases
        cluster_.network().isolate(kGateway, kNodes);
        cluster_.must(kOracle, [](Transaction& transaction) -> Status {
            TRY(transaction.begin_statement());
            TRY(transaction.put(std::string_view("\0\0\0\1revoke", 10), "1", PutKind::kInsertNew));
            return transaction.commit();
        });
        cluster_.must(kGateway, [this](Transaction& transaction) -> Status {
            const Transaction::RelationToLock table{Cluster::kTable,
                                                    RelationLockMode::kAccessShare};
            trusts_catalog_ = TRY(transaction.lock_relations_locally({&table, 1}));
            return {};
        });
        return trusts_catalog_;
    }

    /// The first lock brings a lease, under which the gateway grants the second one.
    bool leased_row_is_locked_twice() {
        const auto lock = [this](Transaction& transaction, std::uint64_t row) {
            return transaction.lock_row(cluster_.key_in(kGroupA, row), RowLockMode::kUpdate,
                                        WaitPolicy::kSkipLocked);
        };
        const Cluster::Task holder =
            cluster_.spawn(kGateway, [=, this](Transaction& transaction) -> Status {
                TRY(transaction.begin_statement());
                for (const std::uint64_t row : {1, 2}) TRY(lock(transaction, row));
                for (first_ = 1; first_ == 1 && failure().empty();)
                    Cluster::pass_simulated_time(std::chrono::milliseconds(5));
                return {};
            });
        cluster_.run_until("the locks", [&] { return first_ == 1; });
        cluster_.must(kLeaderA, [=, this](Transaction& transaction) -> Status {
            TRY(transaction.begin_statement());
            second_ = TRY(lock(transaction, 2)) != LockOutcome::kNotAvailable;
            return {};
        });
        first_ = 0;
        return cluster_.join(holder) && second_ == 1;
    }

  private:
    using Cluster = ScriptedCluster;
    using Message = Cluster::Message;
    static constexpr auto kOneWay = Message::Kind::kOneWay, kRequest = Message::Kind::kRequest,
                          kReply = Message::Kind::kReply;
    // A TransactionNode with an even ID soon drops the locks of silent nodes.
    static constexpr RaftNode kLeaderA = 1, kOracle = 2, kLeaderB = 3, kGateway = 4, kNodes = 4;
    static constexpr GroupId kGroupA = kSystemGroup + 1, kGroupB = kSystemGroup + 2;
    static constexpr std::chrono::milliseconds kPoll{5};

    Cluster::Body select(const std::string& key) {
        return [this, key](Transaction& transaction) -> Status {
            first_ = TRY(Cluster::select(transaction, key));
            return {};
        };
    }
    /// Reads `a_` as a statement with a provisional snapshot does. With `pauses`, that snapshot ages first.
    Cluster::Body select_provisionally(bool pauses = false) {
        return [this, pauses](Transaction& transaction) -> Status {
            const Snapshot snapshot = TRY(transaction.begin_blind_statement());
            if (pauses) pause_task();
            const auto read = [&](const Snapshot& at) -> Status {
                first_ = TRY(Cluster::get(transaction, at, a_));
                return {};
            };
            Status outcome = transaction.with_provisional_reads([&] { return read(snapshot); });
            if (outcome.ok() || !is_read_restart(outcome.error())) return outcome;
            return read(TRY(transaction.begin_statement()));
        };
    }
    int select_at(RaftNode gateway, const std::string& key) {
        cluster_.must(gateway, select(key));
        return first_;
    }

    /// Suspends the calling task until the script clears `is_paused_`.
    void pause_task() {
        for (is_paused_ = true; is_paused_ && failure().empty();)
            Cluster::pass_simulated_time(kPoll);
    }
    /// Returns whether one snapshot shows different rows before and after `script`.
    bool snapshot_changes_during(const std::function<void()>& script) {
        const Cluster::Task reader =
            cluster_.spawn(kLeaderB, [this](Transaction& transaction) -> Status {
                const Snapshot snapshot = TRY(transaction.begin_statement());
                first_ = TRY(Cluster::get(transaction, snapshot, a_));
                pause_task();
                second_ = TRY(Cluster::get(transaction, snapshot, a_));
                return {};
            });
        cluster_.run_until("the first read", [&] { return is_paused_; });
        script();
        cluster_.run_for(100);
        is_paused_ = false;
        if (!cluster_.join(reader)) cluster_.fail("the reader failed");
        return first_ != second_;
    }

    bool is_paused_ = false;
    int first_ = 0, second_ = 0;  // the values that were read
    bool trusts_catalog_ = false, has_refused_ = false;
    std::string delayed_;  // a one-way message
    Cluster cluster_;
    const std::string a_ = cluster_.key_in(kGroupA), b_ = cluster_.key_in(kGroupB);
};

struct GuardScenario {
    GroupGuard guard;
    std::string_view name;
    bool (GuardScripts::*has_anomaly)();
};
constexpr GuardScenario kGuardScenarios[] = {
    {GroupGuard::kWaitForUnknown, "wait for unknown", &GuardScripts::snapshot_changes},
    {GroupGuard::kFreshTimestamp, "fresh timestamp", &GuardScripts::commit_joins_earlier_request},
    {GroupGuard::kHighWaterMark, "high-water mark", &GuardScripts::timestamps_fall},
    {GroupGuard::kResolvedBelowPending, "resolved below pending",
     &GuardScripts::commit_is_below_resolved},
    {GroupGuard::kRemoteHorizon, "remote horizon", &GuardScripts::archive_has_gap},
    {GroupGuard::kLoggedRefusal, "logged refusal", &GuardScripts::commit_is_partial},
    {GroupGuard::kConfirmedAbort, "confirmed abort", &GuardScripts::error_precedes_abort},
    {GroupGuard::kLoggedRevocation, "logged revocation", &GuardScripts::revoked_lock_returns},
    {GroupGuard::kLeaseRecall, "lease recall", &GuardScripts::leased_row_is_locked_twice},
    {GroupGuard::kLeaseCheck, "lease check", &GuardScripts::deposed_leader_reads},
    {GroupGuard::kTableLockFence, "table lock fence", &GuardScripts::locked_table_changes},
    {GroupGuard::kPointReadWait, "point read wait", &GuardScripts::point_read_is_stale},
    {GroupGuard::kRestartForNewer, "restart for a newer version",
     &GuardScripts::provisional_read_misses_version},
    {GroupGuard::kRestartForPending, "restart for a pending commit",
     &GuardScripts::provisional_read_misses_pending},
    {GroupGuard::kCatalogRecall, "catalog recall", &GuardScripts::catalog_is_stale},
    {GroupGuard::kGracePeriod, "grace period", &GuardScripts::catalog_is_stale},
};

/// Returns whether the anomaly occurred, or nullopt if the script could not run to its end.
std::optional<bool> play_scenario(const GuardScenario& scenario, std::uint64_t seed,
                                  GroupGuard disabled) {
    GuardScripts scripts(seed, disabled);
    const bool has_anomaly = (scripts.*scenario.has_anomaly)();
    if (scripts.failure().empty()) return has_anomaly;
    fmt::print("{}, seed {}: {}\n", scenario.name, seed, scripts.failure());
    return std::nullopt;
}

}  // namespace

bool run_guard_scenarios(std::uint64_t seeds) {
    const auto shows_need = [&](const GuardScenario& scenario) {
        std::fflush(stdout);
        for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
            if (!play_scenario(scenario, seed, scenario.guard).value_or(false)) continue;
            const bool passes = !play_scenario(scenario, seed, GroupGuard::kNone).value_or(true);
            fmt::print("without {}: seed {} fails, and {} with the guard\n", scenario.name, seed,
                       passes ? "passes" : "FAILS");
            return passes;
        }
        fmt::print("without {}: NO SEED FAILS\n", scenario.name);
        return false;
    };
    return std::ranges::count_if(kGuardScenarios, shows_need) == std::ssize(kGuardScenarios);
}

}  // namespace aerolith::sim
