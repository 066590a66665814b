// Checks that the groups of a commit in byzantine mode work in parallel, and that their waits form no deadlock.
#include "sim/transactions/group_scenarios.h"
#include "sim/transactions/scripted_cluster.h"

namespace aerolith::sim {
namespace {

class ParallelScripts {
  public:
    const std::string& failure() const { return cluster_.failure(); }

    /// The older transaction commits, so the younger one has read an outdated row.
    void cross_write_skew() {
        const auto [a, b] = new_rows();
        const auto [older, younger] = cross(serializable({b}, a), serializable({a}, b));
        if (!cluster_.join(older)) cluster_.fail("the older transaction has failed");
        if (cluster_.join(younger) ||
            (*younger && (*younger)->error().state() != SqlState::kSerializationFailure))
            cluster_.fail("the younger transaction has not failed with 40001");
        expect_rows({a}, 2);
        expect_rows({b}, 1);
    }

    /// The younger transaction, in READ COMMITTED, overwrites the rows that the older one has read.
    void cross_reader_and_writer() {
        const auto [a, b] = new_rows();
        expect_commits(
            cross(serializable({a, b}, cluster_.key_in(kGroupA, ++row_)), Cluster::update({a, b})));
        expect_rows({a, b}, 2);
    }

    /// Keys without locks, such as index entries, make commits wait at the leaders instead of the members.
    void cross_unlocked_writes() {
        const auto [a, b] = new_rows();
        expect_commits(cross(overwrite({a, b}, "5"), overwrite({a, b}, "6")));
        expect_rows({a, b}, 6);
    }

    void count_rounds_at_other_leader() { count_rounds(kLeaderB); }
    void count_rounds_at_gateway() { count_rounds(kGateway); }

  private:
    using Cluster = ScriptedCluster;
    using Message = Cluster::Message;
    using Tasks = std::pair<Cluster::Task, Cluster::Task>;
    static constexpr RaftNode kLeaderA = 1, kLeaderB = 2, kGateway = 3, kOtherGateway = 4,
                              kNodes = 4;
    static constexpr GroupId kGroupA = kSystemGroup + 1, kGroupB = kSystemGroup + 2;
    static constexpr std::uint32_t kGroups = 4;
    static constexpr std::int64_t kDelayMillis = 10;

    /// Returns the keys of new rows with the value 1 in two groups.
    std::pair<std::string, std::string> new_rows() {
        ++row_;
        const std::string a = cluster_.key_in(kGroupA, row_), b = cluster_.key_in(kGroupB, row_);
        cluster_.must(kGateway, Cluster::update({a, b}));
        return {a, b};
    }

    static Cluster::Body serializable(std::vector<std::string> reads, std::string written) {
        return [=](Transaction& transaction) -> Status {
            TRY(transaction.set_options({IsolationLevel::kSerializable}));
            for (const std::string& key : reads) TRY(Cluster::select(transaction, key));
            return Cluster::update({written})(transaction);
        };
    }

    static Cluster::Body overwrite(std::vector<std::string> keys, std::string value) {
        return [=](Transaction& transaction) -> Status {
            TRY(transaction.begin_statement());
            for (const std::string& key : keys) TRY(transaction.put(key, value, PutKind::kReplace));
            return transaction.commit();
        };
    }

    /// Runs two transactions so that the first group prepares the older one first, and the second group the younger one.
    Tasks cross(Cluster::Body older, Cluster::Body younger) {
        cluster_.move_leader(kGroupA, kLeaderA);
        cluster_.move_leader(kGroupB, kLeaderB);
        cluster_.hold([](const Message& each) {
            return Cluster::is(each, Message::Kind::kRequest, GroupMessage::kPrepareShare) &&
                   each.callee == (each.caller == kGateway ? kLeaderB : kLeaderA);
        });
        std::set<RaftNode> prepared;
        cluster_.observe = [&](const Message& each) {
            if (Cluster::is(each, Message::Kind::kReply, GroupMessage::kPrepareShare))
                prepared.insert(each.caller);
        };
        const auto prepare_once = [&](RaftNode gateway, Cluster::Body body) {
            Cluster::Task task = cluster_.spawn(gateway, std::move(body));
            cluster_.run_until("a `Prepare`", [&] { return prepared.contains(gateway); });
            return task;
        };
        Tasks tasks{prepare_once(kGateway, std::move(older)),
                    prepare_once(kOtherGateway, std::move(younger))};
        cluster_.observe = nullptr;
        cluster_.release();
        return tasks;
    }

    void expect_commits(const Tasks& tasks) {
        for (const Cluster::Task& task : {tasks.first, tasks.second})
            if (!cluster_.join(task) && *task)
                cluster_.fail(fmt::format("a commit has failed: {}", (*task)->error().message()));
    }

    void expect_rows(std::vector<std::string> keys, int expected) {
        cluster_.must(kLeaderA, [=, this](Transaction& transaction) -> Status {
            for (const std::string& key : keys)
                if (const int found = TRY(Cluster::select(transaction, key)); found != expected)
                    cluster_.fail(fmt::format("a row is {} instead of {}", found, expected));
            return {};
        });
    }

    /// Returns the consecutive messages of a commit. The minimum of several leaves out the effects of periodic work.
    std::int64_t message_delays_of_commit(std::uint32_t groups) {
        shortest_nanos_ = INT64_MAX;
        for (int run = 0; run < 5; ++run) {
            cluster_.must(kGateway, [=, this](Transaction& transaction) -> Status {
                for (GroupId group = kGroupA; group < kGroupA + groups; ++group)
                    TRY(Cluster::increment(transaction, cluster_.key_in(group)));
                const std::int64_t began = current_clock().monotonic_nanos();
                TRY(transaction.commit());
                shortest_nanos_ =
                    std::min(shortest_nanos_, current_clock().monotonic_nanos() - began);
                return {};
            });
        }
        return shortest_nanos_ / (kDelayMillis * 1'000'000);
    }

    // With four groups, one step that runs for each group in turn adds at least three round trips, or six delays.
    void count_rounds(RaftNode leader) {
        constexpr std::int64_t kMaxExtraDelays = 4;
        for (GroupId group = kGroupA; group < kGroupA + kGroups; ++group)
            cluster_.move_leader(group, leader);
        cluster_.fix_delay(kDelayMillis);
        const std::int64_t one = message_delays_of_commit(1), two = message_delays_of_commit(2),
                           four = message_delays_of_commit(kGroups);
        if (!failure().empty()) return;
        fmt::print("commits in 1, 2 and 4 groups: {}, {} and {} message delays\n", one, two, four);
        if (std::max(two, four) > one + kMaxExtraDelays)
            cluster_.fail("the rounds of a commit depend on its number of groups");
    }

    std::uint64_t row_ = 0;
    std::int64_t shortest_nanos_ = 0;
    Cluster cluster_{1, kNodes, kGroups, GroupGuard::kNone, ReplicationMode::kByzantine};
};

}  // namespace

bool run_parallel_scenarios() {
    ParallelScripts scripts;
    const auto passes = [&](std::string_view name, void (ParallelScripts::*script)()) {
        (scripts.*script)();
        fmt::print("{}: {}\n", name, scripts.failure().empty() ? "passes" : scripts.failure());
        return scripts.failure().empty();
    };
    return passes("crossed write skew", &ParallelScripts::cross_write_skew) &&
           passes("crossed reader and writer", &ParallelScripts::cross_reader_and_writer) &&
           passes("crossed unlocked writes", &ParallelScripts::cross_unlocked_writes) &&
           passes("rounds with another leader", &ParallelScripts::count_rounds_at_other_leader) &&
           passes("rounds with the gateway as leader", &ParallelScripts::count_rounds_at_gateway);
}

}  // namespace aerolith::sim
