// transaction_sim <first seed> <count>: runs the seeds of the simulation of a cluster's
// transactions.
// transaction_sim --liar <first seed> <count>: the same in byzantine mode, with a leader that lies.
// transaction_sim --guards <count>: shows for each guard against such lies a seed that fails without it.
// transaction_sim --groups <first seed> <count>, --group-guards <count>: the same for commit groups.
// transaction_sim --group-liar <first seed> <count>, --group-liar-guards <count>: commit groups in byzantine mode.
// transaction_sim --group-scenarios <count>: scripted faults and message counts with commit groups.
// transaction_sim --group-repair <count>: only the repair of a lost quorum, with so many seeds.
// transaction_sim --group-parallel: only the rounds and the deadlocks of commits in byzantine mode.
// transaction_sim --group-cuts: only the cost of commits in one group for the system group in byzantine mode.
// transaction_sim --group-cut-guards: only the scripted part of --group-liar-guards.
// transaction_sim --snapshot-guards: only the forged snapshots of --group-scenarios.
// transaction_sim --group-cut-load <nodes> <nodes>: compares the busiest nodes of two clusters in byzantine mode.
// transaction_sim --group-scale: only the message counts and the loss of one quorum.
// transaction_sim --group-load <nodes> <nodes>: compares the busiest data nodes of two clusters.
// transaction_sim --ssi <first seed> <count>, --ssi-guards <count>: the same for serializable transactions.
// transaction_sim --group-ssi <first seed> <count>: serializable transactions with commit groups.
// transaction_sim --operator <first seed> <count>, --operator-faults <count>: an operator's commands, obeyed literally.
#include <sys/wait.h>
#include <unistd.h>

#include <cstring>
#include <mutex>

#include "sim/seeds_main.h"
#include "sim/transactions/commit_groups_story.h"
#include "sim/transactions/group_scenarios.h"
#include "sim/transactions/lying_groups_story.h"
#include "sim/transactions/lying_leader_story.h"
#include "sim/transactions/operator_story.h"
#include "sim/transactions/ssi_story.h"

namespace aerolith::sim {
namespace {

struct LieTotals {
    std::uint64_t stories = 0, told = 0, deposed = 0, convicted = 0;
};
std::mutex totals_mutex;
std::array<LieTotals, kLeaderLies.size()> totals;
std::set<LeaderRequest> falsified;

class CountedLiarStory {
  public:
    explicit CountedLiarStory(std::uint64_t seed) : story_(seed) {}
    std::string run() {
        std::string wrong = story_.run();
        const LyingLeader& liar = story_.liar();
        const auto lie = static_cast<std::size_t>(liar.lie());
        const std::scoped_lock lock(totals_mutex);
        ++totals[lie].stories;
        totals[lie].told += liar.told();
        totals[lie].deposed += story_.deposed();
        totals[lie].convicted += story_.convicted();
        falsified.insert(liar.falsified().begin(), liar.falsified().end());
        return wrong.empty() ? wrong : fmt::format("{}: {}", kLeaderLies[lie], wrong);
    }
    std::size_t acknowledged() const { return story_.acknowledged(); }
    std::uint64_t fingerprint() { return story_.fingerprint(); }

  private:
    LyingLeaderStory story_;
};

/// The replicas reject a replay, but an honest leader may also log a request twice. A leader whose timestamp no follower
/// appends loses its term without a complaint, also for a configuration. An honest leader may miss a withdrawn approval.
bool leads_to_deposition(LeaderLie lie) {
    return lie != LeaderLie::kNone && lie != LeaderLie::kReplay && lie != LeaderLie::kFrameLeader &&
           lie != LeaderLie::kFalseSignature && lie != LeaderLie::kFalseLocks &&
           lie != LeaderLie::kUnapprovedChange && lie != LeaderLie::kReplayedApproval &&
           lie != LeaderLie::kHostileConfiguration && lie != LeaderLie::kHighTimestamp;
}

bool leaves_proof(LeaderLie lie) {
    using enum LeaderLie;
    constexpr LeaderLie kProvable[] = {kLowTimestamp,   kGrantRows,   kDropWrites,
                                       kDropStaged,     kAlterWrites, kStripConditions,
                                       kSplitCommit,    kForgeCommit, kForgeAbandonment,
                                       kMalformedEntry, kForgedEntry};
    return std::ranges::count(kProvable, lie) > 0;
}

/// Returns false if a lie was never told or never had its consequence, in enough stories to tell.
bool print_totals() {
    constexpr std::uint64_t kEnoughStories = 10;
    bool is_complete = true;
    for (std::size_t i = 0; i < totals.size(); ++i) {
        const auto& [stories, told, deposed, convicted] = totals[i];
        const auto lie = static_cast<LeaderLie>(i);
        const bool lacks = stories >= kEnoughStories && lie != LeaderLie::kNone &&
                           (told == 0 || (leads_to_deposition(lie) && deposed == 0) ||
                            (leaves_proof(lie) && convicted == 0));
        is_complete = is_complete && !lacks;
        fmt::print("{:17} {:5} stories, told {:6} times, deposed in {:4}, convicted in {:4}{}\n",
                   kLeaderLies[i], stories, told, deposed, convicted, lacks ? ": TOO FEW" : "");
    }
    fmt::print("replies to {} kinds of requests were falsified at random\n", falsified.size());
    return is_complete;
}

struct NeededGuard {
    SigningGuards::Guard guard;
    std::string_view name;
    LeaderLie lie;
    std::uint64_t first;  // where to look first; another story makes it a longer search
};
constexpr NeededGuard kNeededGuards[] = {
    {SigningGuards::kOwnEntry, "own entry", LeaderLie::kFalseSuccess, 1},
    {SigningGuards::kAuthor, "author", LeaderLie::kDropWrites, 1},
    {SigningGuards::kAuthor, "author", LeaderLie::kDropStaged, 1},
    {SigningGuards::kAuthor, "author", LeaderLie::kForgeCommit, 1},
    {SigningGuards::kAuthorAtLeader, "author at leader", LeaderLie::kFalseSignature, 1},
    {SigningGuards::kAbandonment, "abandonment", LeaderLie::kFalseFailure, 1},
    {SigningGuards::kTickets, "tickets", LeaderLie::kLateCommit, 1},
    {SigningGuards::kVersions, "versions", LeaderLie::kGrantRows, 1},
    {SigningGuards::kVersions, "versions", LeaderLie::kStaleGrant, 1},
    {SigningGuards::kVersions, "versions", LeaderLie::kRepeatSequence, 1},
    {SigningGuards::kVersions, "versions", LeaderLie::kDropPrepared, 1},
    {SigningGuards::kTableLocks, "table locks", LeaderLie::kGrantTables, 1},
    {SigningGuards::kTableLocks, "table locks", LeaderLie::kSkipWait, 1},
    {SigningGuards::kHeldLocks, "held locks", LeaderLie::kGrantRows, 1},
    {SigningGuards::kReads, "reads", LeaderLie::kSkipValidation, 10},
    {SigningGuards::kTimestamps, "timestamps", LeaderLie::kLowTimestamp, 1},
    {SigningGuards::kReadQuorum, "read quorum", LeaderLie::kStaleSnapshot, 1},
    {SigningGuards::kClosedPast, "closed past", LeaderLie::kFalseClose, 1},
    {SigningGuards::kValidEntries, "valid entries", LeaderLie::kMalformedEntry, 1},
    {SigningGuards::kValidEntries, "valid entries", LeaderLie::kForgedEntry, 1},
    {SigningGuards::kAdmission, "admission", LeaderLie::kHighTimestamp, 1},
    {SigningGuards::kProgress, "progress", LeaderLie::kCensorGateway, 1},
    {SigningGuards::kProgress, "progress", LeaderLie::kOnlyErrors, 1},
    {SigningGuards::kApprovals, "approvals", LeaderLie::kUnapprovedChange, 1},
    {SigningGuards::kApprovals, "approvals", LeaderLie::kReplayedApproval, 1},
    {SigningGuards::kMemberKeys, "member keys", LeaderLie::kUnapprovedChange, 1},
    {SigningGuards::kSystemVoters, "system voters", LeaderLie::kHostileConfiguration, 1},
    {SigningGuards::kLocksAtLeader, "locks at leader", LeaderLie::kFalseLocks, 1},
};

/// Runs the story in a child process, because a node that cannot apply its log ends the process.
bool fails(std::uint64_t seed, LeaderLie lie, SigningGuards guards) {
    std::fflush(stdout);
    const pid_t child = fork();
    if (child == 0) {
        const std::string wrong = LyingLeaderStory(seed, lie, guards).run();
        if (!wrong.empty()) fmt::print("  {:.200}\n", wrong);
        std::fflush(stdout);
        _exit(wrong.empty() ? 0 : 1);
    }
    int status = 0;
    ASSERT(child > 0 && waitpid(child, &status, 0) == child);
    return status != 0;
}

bool is_needed(const NeededGuard& needed, std::uint64_t count) {
    fmt::print("without {}, lie \"{}\":\n", needed.name,
               kLeaderLies[static_cast<std::size_t>(needed.lie)]);
    SigningGuards unguarded = SigningGuards::without(needed.guard);
    // A conviction would end the lies, often before one of them has done harm.
    if (needed.guard != SigningGuards::kLocksAtLeader) unguarded.disable(SigningGuards::kEvidence);
    for (std::uint64_t seed = needed.first; seed < needed.first + count; ++seed) {
        if (!fails(seed, needed.lie, unguarded)) continue;
        const bool passes = !fails(seed, needed.lie, {});
        fmt::print("  seed {} fails, and {} with the guard\n", seed, passes ? "passes" : "FAILS");
        return passes;
    }
    fmt::print("  NO SEED FAILS\n");
    return false;
}

int run_transaction_sim(int argc, char** argv) {
    if (argc == 3 && std::strcmp(argv[1], "--guards") == 0) {
        const std::uint64_t count = std::strtoull(argv[2], nullptr, 10);
        const auto needed = std::ranges::count_if(
            kNeededGuards, [&](const NeededGuard& each) { return is_needed(each, count); });
        return needed == std::ssize(kNeededGuards) ? 0 : 1;
    }
    if (argc == 3 && std::strcmp(argv[1], "--group-guards") == 0)
        return are_group_guards_needed(std::strtoull(argv[2], nullptr, 10)) ? 0 : 1;
    if (argc == 3 && std::strcmp(argv[1], "--group-scenarios") == 0)
        return run_scale_scenarios() && run_recovery_scenarios() && run_lock_scenarios() &&
                       run_parallel_scenarios() && is_omitted_epoch_detected() &&
                       run_repair_scenarios(2) &&
                       run_guard_scenarios(std::strtoull(argv[2], nullptr, 10))
                   ? 0
                   : 1;
    if (argc == 3 && std::strcmp(argv[1], "--group-repair") == 0)
        return run_repair_scenarios(std::strtoull(argv[2], nullptr, 10)) ? 0 : 1;
    if (argc == 2 && std::strcmp(argv[1], "--group-parallel") == 0)
        return run_parallel_scenarios() ? 0 : 1;
    if (argc == 2 && std::strcmp(argv[1], "--group-cuts") == 0) return run_cut_scenarios() ? 0 : 1;
    if (argc == 2 && std::strcmp(argv[1], "--group-cut-guards") == 0)
        return are_cut_guards_needed() ? 0 : 1;
    if (argc == 2 && std::strcmp(argv[1], "--group-fence-guards") == 0)
        return is_fence_needed() ? 0 : 1;
    if (argc == 2 && std::strcmp(argv[1], "--snapshot-guards") == 0)
        return are_confirmed_snapshots_needed() ? 0 : 1;
    if (argc == 2 && std::strcmp(argv[1], "--omitted-epoch") == 0)
        return is_omitted_epoch_detected() ? 0 : 1;
    if (argc == 4 && std::strcmp(argv[1], "--group-cut-load") == 0)
        return compare_cut_load(std::strtoull(argv[2], nullptr, 10),
                                std::strtoull(argv[3], nullptr, 10))
                   ? 0
                   : 1;
    if (argc == 2 && std::strcmp(argv[1], "--group-scale") == 0)
        return run_scale_scenarios() ? 0 : 1;
    if (argc == 4 && std::strcmp(argv[1], "--group-load") == 0)
        return compare_group_load(std::strtoull(argv[2], nullptr, 10),
                                  std::strtoull(argv[3], nullptr, 10))
                   ? 0
                   : 1;
    if (argc > 1 && std::strcmp(argv[1], "--groups") == 0)
        return run_seeds<CommitGroupsStory>(argc - 1, argv + 1);
    if (argc > 1 && std::strcmp(argv[1], "--operator") == 0)
        return run_seeds<OperatorStory>(argc - 1, argv + 1);
    if (argc == 3 && std::strcmp(argv[1], "--operator-faults") == 0)
        return are_operator_faults_detected(std::strtoull(argv[2], nullptr, 10)) ? 0 : 1;
    if (argc > 1 && std::strcmp(argv[1], "--group-liar") == 0)
        return run_seeds<LyingGroupsStory>(argc - 1, argv + 1);
    if (argc == 3 && std::strcmp(argv[1], "--group-liar-guards") == 0)
        return are_byzantine_group_guards_needed(std::strtoull(argv[2], nullptr, 10)) &&
                       are_cut_guards_needed() && is_fence_needed()
                   ? 0
                   : 1;
    if (argc == 3 && std::strcmp(argv[1], "--ssi-guards") == 0)
        return are_ssi_guards_needed(std::strtoull(argv[2], nullptr, 10)) ? 0 : 1;
    if (argc > 1 && std::strcmp(argv[1], "--ssi") == 0)
        return run_seeds<SsiStory>(argc - 1, argv + 1);
    if (argc > 1 && std::strcmp(argv[1], "--group-ssi") == 0)
        return run_seeds<GroupSsiStory>(argc - 1, argv + 1);
    if (argc < 2 || std::strcmp(argv[1], "--liar") != 0)
        return run_seeds<TransactionStory>(argc, argv);
    const int result = run_seeds<CountedLiarStory>(argc - 1, argv + 1);
    return print_totals() ? result : 1;
}

}  // namespace
}  // namespace aerolith::sim

int main(int argc, char** argv) {
    return aerolith::sim::run_transaction_sim(argc, argv);
}
