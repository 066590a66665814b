// Scripted attacks on a node that needs a snapshot in byzantine mode.
#include "cluster/replica/raft_frame.h"
#include "cluster/snapshots/checkpoint_messages.h"
#include "sim/transactions/group_scenarios.h"
#include "sim/transactions/scripted_attack.h"
#include "sim/transactions/scripted_cluster.h"
#include "txn/gateway/commit_groups.h"

namespace aerolith::sim {
namespace {

/// Each attack returns whether it has done harm. kLiar leads all groups, and kVictim is down until the logs have
/// been truncated.
class SnapshotAttacks {
  public:
    explicit SnapshotAttacks(SigningGuards guards)
        : cluster_(1, 4, 1, GroupGuard::kNone, ReplicationMode::kByzantine,
                   [guards](TransactionNode& node) {
                       node.signing_guards = guards;
                       node.kept_bytes = 512;
                   }) {
        for (const RaftNode leader : {kGateway, kLiar})  // raises the term
            cluster_.move_leader(kSystemGroup, leader);
        cluster_.move_leader(kGroup, kLiar);
        cluster_.lose(kVictim);
        cluster_.insert_decisions(kGateway, {system_key_}, kTrue);
        cluster_.must(kGateway, [this](Transaction& transaction) -> Status {
            TRY(transaction.begin_statement());
            TRY(transaction.lock_row(group_key_, RowLockMode::kUpdate));
            TRY(transaction.put(group_key_, kTrue, PutKind::kInsertNew));
            return transaction.commit();
        });
        cluster_.run_until("the truncation of the logs", [this] {
            cluster_.must(kGateway, Cluster::update({counter_}));
            for (RaftNode id = 1; id < kVictim; ++id) cluster_.at(id).flush();
            cluster_.run_for(100);
            return ++updates_ >= 80;
        });
    }

    const std::string& failure() const { return cluster_.failure(); }

    bool forge_system_row() { return is_forged(system_key_); }
    bool forge_group_row() { return is_forged(group_key_); }

    /// The snapshot has a true proof, but makes the leader the only voter.
    bool forge_voters() {
        announce([](RaftSnapshot& snapshot) {
            snapshot.configuration = {{kLiar, RaftRole::kVoter}, {kVictim, RaftRole::kStandby}};
        });
        cluster_.run_for(3000);
        return count_voters(cluster_.at(kVictim).replica().status().configuration) < 4;
    }

    /// Returns whether the victim can continue its log after a snapshot with too low a term.
    bool survives_false_term() {
        announce([this](RaftSnapshot& snapshot) {
            if (std::exchange(snapshot.term, 1) == 1) cluster_.fail("the term was already 1");
        });
        await_row(group_key_);
        cluster_.must(kVictim, Cluster::update({counter_}));
        return failure().empty();
    }

    /// The leader claims to have removed all old row versions. Returns whether the victim receives them nevertheless.
    bool survives_false_horizon() {
        bool has_lied = false;
        const Timestamp claimed =
            Timestamp::end_of_millisecond(cluster_.clock().wall_micros() + 3'600'000'000);
        report_horizon(claimed, has_lied);
        await_snapshots(has_lied);
        Timestamp honest;
        for (const RaftNode id : {kGateway, kBystander})
            honest = std::max(honest, cluster_.at(id).store().gc_horizon().general());
        if (cluster_.at(kVictim).store().gc_horizon().general() > honest)
            cluster_.fail("the victim has inherited the false horizon");
        return failure().empty();
    }

    /// The honest members have different horizons, and the leader reports the lowest one but sends no chunks.
    bool survives_low_horizon() {
        bool has_lied = false;
        cluster_.at(kGateway).store().gc_horizon().raise_target(
            Timestamp::start_of_millisecond(cluster_.clock().wall_micros()));
        report_horizon({}, has_lied);
        await_snapshots(has_lied);
        return failure().empty();
    }

    /// The leader is lost, and the two other members restart with different applied indexes. They have no quorum
    /// without the victim, which needs both of them. Returns whether the cluster recovers.
    bool survives_power_loss() {
        cluster_.must(kGateway, Cluster::update({counter_}));
        cluster_.run_for(2000);
        cluster_.at(kGateway).flush();
        cluster_.lose(kLiar);
        for (RaftNode id = kGateway; id <= kVictim; ++id) cluster_.restart(id);
        if (cluster_.at(2).replica().applied_index() == cluster_.at(3).replica().applied_index())
            cluster_.fail("the members have restarted at the same index");
        await_row(group_key_);
        cluster_.await_leader(kGroup);
        cluster_.must(kGateway, Cluster::update({counter_}));
        return failure().empty();
    }

  private:
    using Cluster = ScriptedCluster;
    static constexpr GroupId kGroup = kFirstCommitGroup;
    static constexpr RaftNode kLiar = 1, kGateway = 2, kBystander = 3, kVictim = 4;
    static constexpr std::uint32_t kUnusedSystemIndex = 99;
    static constexpr char kTrue[] = "genuine", kFalse[] = "forgery";

    /// Returns the victim's copy of the row, once it has installed its snapshots.
    std::string await_row(const std::string& key) {
        TransactionNode& victim = cluster_.at(kVictim);
        RowBuffer row;
        cluster_.run_until("the snapshots", [&] {
            const auto is_complete = [](const auto& each) {
                return each->has_rows() && !each->needs_state();
            };
            return std::ranges::all_of(victim.groups().all(), is_complete) &&
                   victim.store().latest(key, row).value().found;
        });
        return std::string(row.view());
    }

    /// Restarts the victim, and has the leader change its announcements of the system group's snapshot.
    void announce(std::function<void(RaftSnapshot&)> change) {
        const auto has_lied = std::make_shared<bool>();
        cluster_.at(kLiar).twist = [=](RaftNode, std::string bytes, const RaftReplica&) {
            RaftFrame frame = decode_frame(bytes).value();
            for (RaftMessage& message : frame.messages) {
                auto* install = std::get_if<InstallSnapshot>(&message.body);
                if (install) change(install->snapshot), *has_lied = true;
            }
            return encode_frame(frame);
        };
        cluster_.restart(kVictim);
        cluster_.run_until("the announcement", [&] { return *has_lied; });
    }

    /// Has the leader report `horizon` for its checkpoints, and spoil their chunks.
    void report_horizon(Timestamp horizon, bool& has_lied) {
        cluster_.alter_snapshot = [horizon, &has_lied](RaftNode source, std::string& bytes) {
            if (source != kLiar) return;
            auto answer = decode_fields<TakeCheckpoint::Answer>(bytes);
            if (!answer.ok()) return bytes.clear();
            if (answer->horizons)
                answer->horizons = IndexHorizons{horizon}.encode(), has_lied = true;
            bytes = encode_fields(*answer);
        };
    }

    void await_snapshots(const bool& has_lied) {
        cluster_.restart(kVictim);
        await_row(group_key_);
        cluster_.alter_snapshot = nullptr;
        if (!has_lied) cluster_.fail("the faulty node was not asked for a checkpoint");
    }

    bool is_forged(const std::string& key) {
        bool has_lied = false;
        cluster_.alter_snapshot = [&](RaftNode source, std::string& answer) {
            const std::size_t at = answer.find(kTrue, answer.find(key));
            if (source != kLiar || at == std::string::npos) return;
            answer.replace(at, sizeof kTrue - 1, kFalse);
            has_lied = true;
        };
        cluster_.restart(kVictim);
        const std::string row = await_row(key);
        cluster_.alter_snapshot = nullptr;
        if (!has_lied) cluster_.fail("the faulty node was not asked for the row");
        return row != kTrue;
    }

    Cluster cluster_;
    const std::string group_key_ = cluster_.key_in(kGroup), counter_ = cluster_.key_in(kGroup, 1);
    const std::string system_key_ =
        with_big_endian({}, kUnusedSystemIndex) + "a row of the system group";
    int updates_ = 0;
};

}  // namespace

bool are_confirmed_snapshots_needed() {
    constexpr SigningGuards::Guard kGuard = SigningGuards::kConfirmedSnapshots;
    if (!is_guard_needed("forged snapshot of the system group", kGuard,
                         &SnapshotAttacks::forge_system_row) ||
        !is_guard_needed("forged snapshot of a commit group", kGuard,
                         &SnapshotAttacks::forge_group_row) ||
        !is_guard_needed("forged voters in a snapshot", kGuard, &SnapshotAttacks::forge_voters))
        return false;
    const auto survives = [](std::string_view name, bool (SnapshotAttacks::*script)()) {
        SnapshotAttacks attacks({});
        const bool passes = (attacks.*script)();
        fmt::print("{}: {}\n", name, passes ? "installed" : "FAILS: " + attacks.failure());
        return passes;
    };
    return survives("snapshot with a false term", &SnapshotAttacks::survives_false_term) &&
           survives("snapshot with a high horizon", &SnapshotAttacks::survives_false_horizon) &&
           survives("snapshot with a low horizon", &SnapshotAttacks::survives_low_horizon) &&
           survives("snapshot without a quorum", &SnapshotAttacks::survives_power_loss);
}

}  // namespace aerolith::sim
