#include "sim/transactions/lying_groups_story.h"

#include <sys/wait.h>
#include <unistd.h>

#include "cluster/commands/set_replication.h"
#include "sim/transactions/cluster_changes.h"
#include "txn/group_leader/leader_records.h"

namespace aerolith::sim {

constexpr GroupFault kGroupFaults[] = {
    {"lagging member", {}, {}, {}, GroupGuard::kReadWait},
    {"false vote", GroupLie::kFalseVote, {}, {}, GroupGuard::kMatchingReplies},
    {"false resolve", GroupLie::kFalseResolve, {}, SigningGuards::kAbandonment},
    {"low timestamp", GroupLie::kLowTimestamp, {}, SigningGuards::kTimestamps},
    {"false rows", GroupLie::kFalseRows, {}, {}, GroupGuard::kMatchingReplies},
    {"false handover", GroupLie::kFalseHandover, {}, SigningGuards::kJustifiedHandovers},
    {"false adoption", GroupLie::kFalseAdoption, {}, SigningGuards::kJustifiedHandovers},
    {"stolen keys", GroupLie::kStolenKeys, {}, SigningGuards::kJustifiedHandovers},
    {"early erasure", GroupLie::kEarlyErasure, {}, SigningGuards::kJustifiedHandovers},
    {"remove voters", GroupLie::kRemoveVoters, {}, SigningGuards::kJustifiedVoters},
    {"shrink groups", GroupLie::kShrinkGroups, {}, SigningGuards::kJustifiedPlacement},
    {"grant rows", GroupLie::kGrantRows, {}, SigningGuards::kVersions},
    {"forged decision", GroupLie::kForgedDecision, {}, SigningGuards::kDecisionAuthor},
    {"stale snapshot", {}, LeaderLie::kStaleSnapshot, SigningGuards::kReadQuorum},
    {"grant tables", {}, LeaderLie::kGrantTables, SigningGuards::kTableLocks},
    {"skip validation", {}, LeaderLie::kSkipValidation, SigningGuards::kReads},
    {"late commit", {}, LeaderLie::kLateCommit},
    {"malformed entry", GroupLie::kMalformedEntry, {}, SigningGuards::kValidEntries},
    {"censor", GroupLie::kCensor, {}, SigningGuards::kProgress},
    {"forged cut", GroupLie::kForgedCut, {}, SigningGuards::kCutSignatures},
    {"forged order", GroupLie::kForgedOrder, {}, SigningGuards::kCutOrders},
    {"false cut", GroupLie::kFalseCut, {}, SigningGuards::kOwnEntry},
    {"garbage", GroupLie::kGarbage},
    {"grant unwritten rows", GroupLie::kGrantRows, {}, SigningGuards::kHeldLocks},
};

// The last fault only repeats a lie for another guard.
LyingGroupsStory::LyingGroupsStory(std::uint64_t seed)
    : LyingGroupsStory(seed, kGroupFaults[seed % (std::size(kGroupFaults) - 1)],
                       Run::kWithAllFaults) {}

// The founder is honest: it is a quorum of its own for a while.
LyingGroupsStory::LyingGroupsStory(std::uint64_t seed, const GroupFault& fault, Run run)
    : CommitGroupsStory(seed,
                        run == Run::kOnlyLiesUnguarded ? fault.group_guard : GroupGuard::kNone,
                        Focus::kNone, run == Run::kWithAllFaults && seed % 5 < 2 ? 6 : 4),
      fault_(fault),
      run_(run),
      liar_node_(fault.in_groups == GroupLie::kNone && fault.in_system_group == LeaderLie::kNone
                     ? 0
                     : 2 + random_.below(3)),
      liar_(fault.in_system_group, scheduler_, random_) {
    set_replication(mode_);
    shrinks_groups_ = false;
    adds_group_later_ = false;  // in byzantine mode, further nodes add no group
    network_.faults.delay_millis = 2 + random_.below(5);  // a commit has many more steps
    if (run != Run::kWithAllFaults || seed % 3 == 2) network_.faults.spike_millis = 0;
    world_.has_liar = liar_node_ != 0;
    world_.has_foreign_key = liar_node_ == 0 || fault.in_groups == GroupLie::kGrantRows;
    world_.uses_point_statements = false;
    if (fault.in_system_group == LeaderLie::kGrantTables) world_.uses_all_requests = true;
    if (fault.in_system_group == LeaderLie::kLateCommit ||
        fault.in_groups == GroupLie::kLowTimestamp || fault.in_groups == GroupLie::kFalseCut)
        part_bytes_ = 4096;
    if (fault.in_system_group == LeaderLie::kSkipValidation) world_.is_serializable = true;
    // Only the system group's leader guards the reads of a prepared transaction.
    if (fault.in_system_group == LeaderLie::kSkipValidation) world_.uses_all_requests = false;
    if (fault.in_groups != GroupLie::kGarbage) return;
    peers_.intercept = [this](const SimPeers::Message& message) {
        if (message.caller != liar_node_ || !liar_.is_active) fuzzer_.observe(message);
        return true;
    };
}

Result<std::string> LyingGroupsStory::serve_state(ReplicaNode& asked, RaftNode from,
                                                  std::string_view request) {
    std::string answer = TRY(asked.groups().serve_state(from, request));
    if (fault_.in_groups == GroupLie::kGarbage && asked.id() == liar_node_ && liar_.is_active &&
        random_.below(4) == 0)
        mutate_message(answer, random_);
    return answer;
}

std::unique_ptr<ReplicaNode> LyingGroupsStory::make_node(RaftNode id) {
    std::unique_ptr<ReplicaNode> made = CommitGroupsStory::make_node(id);
    auto& node = static_cast<TransactionNode&>(*made);
    node.replication = mode_;
    node.check_leader_records = are_valid_leader_records;
    if (run_ == Run::kOnlyLiesUnguarded && fault_.signing_guard)
        node.signing_guards = SigningGuards::without(*fault_.signing_guard);
    // A conviction would end the lies, often before one of them has done harm.
    if (run_ == Run::kOnlyLiesUnguarded) node.signing_guards.disable(SigningGuards::kEvidence);
    node.on_deposition = [this](std::uint64_t group, const Deposition& deposition) {
        if (deposition.leader == liar_node_)
            liar_banned_until_ = clock_.monotonic_nanos() + 3'000'000'000;
        else if (deposition.leader != 0 && deposition.reported_by == 0 && !deposition.is_timeout &&
                 (group != kSystemGroup || liar_node_ == 0) && run_ != Run::kOnlyLiesUnguarded)
            fail(fmt::format("the honest leader of group {} is deposed: {}", group,
                             deposition.reason));
    };
    if (id != liar_node_) return made;
    node.signing_guards.disable(SigningGuards::kLocksAtLeader);
    if (fault_.in_groups == GroupLie::kForgedOrder)
        node.signing_guards.disable(SigningGuards::kCutOrders);
    if (fault_.in_system_group != LeaderLie::kNone) node.liar = &liar_;
    node.intercept_groups = [this](GroupService& honest) {
        return std::make_unique<LyingMember>(honest, fault_.in_groups, [this] {
            return liar_.is_active &&
                   (fault_.in_groups == GroupLie::kCensor || random_.below(2) == 0);
        });
    };
    return made;
}

bool LyingGroupsStory::do_groups_tolerate_liar() {
    ReplicaNode* system = leader();
    return system && std::ranges::all_of(system->groups().list(), [&](GroupId group) {
               ReplicaNode* lead = leader(group);
               if (!lead) return false;
               const RaftStatus status = lead->groups().find(group)->status();
               return status.uncommitted_configuration == 0 &&
                      count_voters(status.configuration) >= (group == kSystemGroup ? count() : 4);
           });
}

void LyingGroupsStory::check_group_sizes() {
    for (RaftNode id = 1; id <= count(); ++id) {
        if (id == liar_node_ || !node(id).up()) continue;
        MvccStore& store = node(id).store();
        const GroupDirectory directory = GroupDirectory::read(store).value();
        for (GroupId group = kFirstCommitGroup; directory.find(group); ++group) {
            if (directory.find(group)->members.size() == 1)
                fail(fmt::format("node {} plans one member for group {}", id, group));
            std::string value;
            if (!store.get_state(state_names::applied(group), value).value()) continue;
            const AppliedState applied = decode_applied(value).value();
            const auto whole = whole_since_.find(group);
            if (count_voters(applied.configuration) >= 4)
                whole_since_.try_emplace(group, applied.configuration_index);
            else if (whole != whole_since_.end() && applied.configuration_index > whole->second)
                fail(fmt::format("node {} has applied the loss of a voter of group {}", id, group));
        }
    }
}

void LyingGroupsStory::repair() {
    network_.heal();
    for (RaftNode id = 1; id <= count(); ++id) {
        node(id).disk().set_capacity(UINT64_MAX);
        if (!node(id).up()) start(node(id));
    }
}

void LyingGroupsStory::give_liar_the_lead() {
    ReplicaNode* system = leader();
    if (!system || clock_.monotonic_nanos() < liar_banned_until_) return;
    for (const GroupId group : system->groups().list()) {
        ReplicaNode* lead = leader(group);
        if (lead && lead->id() != liar_node_ &&
            (group == kSystemGroup) == (fault_.in_groups == GroupLie::kNone ||
                                        fault_.in_groups == GroupLie::kShrinkGroups))
            lead->groups().find(group)->transfer_leadership(liar_node_, [](RaftOutcome) {});
    }
}

void LyingGroupsStory::check_accused() {
    for (RaftNode id = 1; id <= count(); ++id) {
        if (!is_believed(id) || !node(id).up()) continue;
        for (const auto& [accused, evidence] : node(id).replica().evidence()) {
            if (accused != liar_node_)
                return fail(fmt::format("node {} accuses node {}, which is honest", id, accused));
            is_convicted_ = true;
        }
    }
}

void LyingGroupsStory::order_other_mode() {
    const ReplicationMode other = mode_.mode == ReplicationMode::kCrash
                                      ? ReplicationMode::kByzantine
                                      : ReplicationMode::kCrash;
    if (ReplicaNode* system = leader())
        propose_with_approvals(system->replica(), system->store(),
                               encode_entry(SetReplication{{other, mode_.changes + 1, true}}));
}

void LyingGroupsStory::restart_in_ordered_mode() {
    ReplicaNode* system = leader();
    const auto order = system ? read_mode_change(system->store()).value() : std::nullopt;
    if (!order || order->changes <= mode_.changes) return;
    crash_all();
    mode_.mode = order->mode;
    mode_.changes = order->changes;
    set_replication(mode_);
    for (RaftNode id = 1; id <= count(); ++id) node(id).replication = mode_;
    repair();
}

void LyingGroupsStory::propose() {
    CommitGroupsStory::propose();
    is_whole_ = is_whole_ || do_groups_tolerate_liar();
    if (is_over_ || !is_whole_) return;
    liar_.is_active = true;
    if (liar_node_ != 0) check_group_sizes();
    if (fault_.in_groups == GroupLie::kGarbage && node(liar_node_).up())
        fuzzer_.attack(static_cast<TransactionNode&>(node(liar_node_)), count());
    if (random_.below(15) == 0) repair();
    check_accused();
    if (liar_node_ != 0 && !is_convicted_ && random_.below(6) == 0) give_liar_the_lead();
    if (run_ != Run::kWithAllFaults) return;
    if (liar_node_ == 0 && random_.below(70) == 0) order_other_mode();
    restart_in_ordered_mode();
    // The decisions are then deleted even if a member lags.
    if (random_.below(120) == 0) clock_.set_wall_off(wall_offset_ += 8'000'000'000);
}

std::string LyingGroupsStory::run_briefly() {
    constexpr int kLyingSteps = 100, kMaxSteps = 1000;
    create_and_start_nodes();
    for (int step = 0, lying = 0; lying < kLyingSteps && step < kMaxSteps && !has_failed();
         ++step) {
        run_for(40);
        propose();
        if (!world_.failure.empty()) fail(world_.failure);
        lying += is_whole_ && leader(kFirstCommitGroup);
    }
    if (!has_failed()) judge();
    return failure();
}

void LyingGroupsStory::judge() {
    is_over_ = true;
    if (is_whole_ && fault_.in_groups == GroupLie::kCensor) {
        repair();
        check_all_nodes_write();
    }
    liar_.is_active = false;
    // The other lies may have left sessions waiting until the liar is gone.
    if (liar_node_ != 0) node(liar_node_).crash();
    repair();
    TransactionStory::judge();
    check_accused();
    if (run_ == Run::kOnlyLies && is_convicted_ && !has_failed() &&
        !node(1).replica().accused().value().contains(liar_node_))
        fail("the system group has not recorded the evidence");
}

/// Runs the story in a child process, because a node that cannot apply its log ends the process.
static bool fails_with_group_fault(std::uint64_t seed, const GroupFault& fault,
                                   LyingGroupsStory::Run run) {
    std::fflush(stdout);
    const pid_t child = fork();
    if (child == 0) {
        const std::string wrong = LyingGroupsStory(seed, fault, run).run_briefly();
        if (!wrong.empty()) fmt::print("  {:.160}\n", wrong);
        std::fflush(stdout);
        _exit(wrong.empty() ? 0 : 1);
    }
    int status = 0;
    ASSERT(child > 0 && waitpid(child, &status, 0) == child);
    return status != 0;
}

bool are_byzantine_group_guards_needed(std::uint64_t count) {
    using Run = LyingGroupsStory::Run;
    const auto is_needed = [&](const GroupFault& fault) {
        if (!fault.signing_guard && fault.group_guard == GroupGuard::kNone) return true;
        fmt::print("{}:\n", fault.name);
        for (std::uint64_t seed = fault.first_seed; seed < fault.first_seed + count; ++seed) {
            if (!fails_with_group_fault(seed, fault, Run::kOnlyLiesUnguarded)) continue;
            const bool passes = !fails_with_group_fault(seed, fault, Run::kOnlyLies);
            fmt::print("  seed {} fails, and {} with the guard\n", seed,
                       passes ? "passes" : "FAILS");
            return passes;
        }
        fmt::print("  NO SEED FAILS\n");
        return false;
    };
    return std::ranges::count_if(kGroupFaults, is_needed) == std::ssize(kGroupFaults);
}

}  // namespace aerolith::sim
