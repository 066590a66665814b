#include "sim/transactions/lying_leader_story.h"

#include "cluster/commands/write_transaction.h"
#include "cluster/state/group_decisions.h"
#include "sim/transactions/cluster_changes.h"

namespace aerolith::sim {

namespace {

/// A complaint may have to wait for its sender's budget.
constexpr std::int64_t kDepositionNanos = 60'000'000'000;
constexpr std::int64_t kBanNanos = 3'000'000'000;

/// These lies can have their effect in a later term: a false sequence value may be used again then.
bool may_discredit_honest_leader(LeaderLie lie) {
    return lie == LeaderLie::kRepeatSequence || lie == LeaderLie::kAnyReply;
}

/// These lies are told only about commits without parts.
bool needs_unstaged_commits(LeaderLie lie) {
    using enum LeaderLie;
    return lie == kAlterWrites || lie == kStripConditions || lie == kSplitCommit ||
           lie == kForgeCommit;
}

}  // namespace

// Every eighth pass through the lies has seven nodes.
LyingLeaderStory::LyingLeaderStory(std::uint64_t seed)
    : LyingLeaderStory(seed, static_cast<LeaderLie>(seed % kLeaderLies.size()), {},
                       seed / kLeaderLies.size() % 8 == 7 ? 7 : 4) {}

// The founder is honest: it is a quorum of its own for a while.
LyingLeaderStory::LyingLeaderStory(std::uint64_t seed, LeaderLie lie, SigningGuards guards,
                                   RaftNode nodes)
    : TransactionStory(seed, nodes),
      liar_node_(lie == LeaderLie::kNone ? 0 : 2 + random_.below(nodes - 1)),
      guards_(guards),
      faults_one_in_(2 + random_.below(10)),
      splits_(world_.splits),
      liar_(lie, scheduler_, random_) {
    set_replication({ReplicationMode::kByzantine});
    world_.uses_all_requests = true;
    world_.splits = false;
    world_.has_liar = liar_node_ != 0;
    world_.has_foreign_key = lie == LeaderLie::kNone || lie == LeaderLie::kGrantRows ||
                             lie == LeaderLie::kStaleGrant || lie == LeaderLie::kDropPrepared ||
                             lie == LeaderLie::kFrameLeader;
    if (needs_unstaged_commits(lie) || random_.below(2) == 0) part_bytes_ = 2'000;
    if (lie == LeaderLie::kDropStaged) part_bytes_ = 40 + random_.below(40);
}

std::unique_ptr<ReplicaNode> LyingLeaderStory::make_node(RaftNode id) {
    std::unique_ptr<ReplicaNode> made = TransactionStory::make_node(id);
    auto& node = static_cast<TransactionNode&>(*made);
    node.replication = {ReplicationMode::kByzantine};
    node.signing_guards = guards_;
    if (id == liar_node_) {
        node.liar = &liar_;
        if (liar_.lie() != LeaderLie::kFalseLocks)
            node.signing_guards.disable(SigningGuards::kLocksAtLeader);
        node.signatures = liar_.signatures(id);
        return made;
    }
    node.on_deposition = [this, id](std::uint64_t group, const Deposition& deposition) {
        note_deposition(id, group, deposition);
    };
    return made;
}

void LyingLeaderStory::note_deposition(RaftNode by, std::uint64_t group,
                                       const Deposition& deposition) {
    if (deposition.leader == liar_node_) liar_banned_until_ = clock_.monotonic_nanos() + kBanNanos;
    if (deposition.reported_by != 0 || deposition.leader == 0) return;
    // A complaint about a delay is withdrawn when the delay ends, and the other faults delay honest leaders too.
    if (!deposition.is_timeout)
        complaints_.push_back({by, node(by).life(), group, deposition.term});
    if (deposition.leader == liar_node_)
        deposed_ = true;
    else if (!deposition.is_timeout && !may_discredit_honest_leader(liar_.lie()))
        fail(fmt::format("node {} deposes node {}, which is honest: {}", by, deposition.leader,
                         deposition.reason));
}

bool LyingLeaderStory::has_all_voters() {
    ReplicaNode* system = leader();
    return system && std::ranges::all_of(system->groups().list(), [&](std::uint64_t group) {
               ReplicaNode* lead = leader(group);
               if (!lead) return false;
               const RaftStatus status = lead->groups().find(group)->status();
               return count_voters(status.configuration) == count() &&
                      status.uncommitted_configuration == 0;
           });
}

void LyingLeaderStory::repair() {
    network_.heal();
    for (RaftNode id = 1; id <= count(); ++id) {
        node(id).disk().set_capacity(UINT64_MAX);
        if (!node(id).up()) start(node(id));
    }
    grow();
}

void LyingLeaderStory::give_liar_the_lead() {
    ReplicaNode* system = leader();
    // A transfer to a node that gets no votes would stall the group.
    if (!system || clock_.monotonic_nanos() < liar_banned_until_) return;
    for (const std::uint64_t group : system->groups().list()) {
        ReplicaNode* lead = leader(group);
        if (lead && lead->id() != liar_node_)
            lead->groups().find(group)->transfer_leadership(liar_node_, [](RaftOutcome) {});
    }
}

void LyingLeaderStory::commit_as_liar() {
    auto& liar = static_cast<TransactionNode&>(node(liar_node_));
    if (!liar.up() || !liar.alive() || liar.running() > 0) return;
    liar.run([this, &liar] {
        if (!liar.alive()) return;
        WriteTransactionBuilder writes({});
        std::optional<Timestamp> version;
        if (liar_.lie() == LeaderLie::kFalseLocks && random_.below(4) == 0) version = Timestamp{1};
        writes.add(WriteEffect::kReplace, ListWorld::key_of(1000),
                   std::string(random_.below(4 * part_bytes_), 'x'), version);
        std::unique_ptr<SessionSlot> slot = liar.open_session();
        CommitConditions conditions = liar_.conditions();
        CommitRequest request;
        request.entry = writes.take();
        request.cancel = &slot->cancel();
        request.conditions = &conditions;
        (void)liar.cluster().commits().commit(slot->locks(), std::move(request));
        liar.close_session(std::move(slot));
    });
}

void LyingLeaderStory::propose() {
    if (is_over_) return;
    if (!is_whole_ || random_.below(10) == 0) repair();
    // Fewer than four voters endure no liar.
    is_whole_ = is_whole_ || has_all_voters();
    if (!is_whole_) return;
    world_.splits = splits_;
    liar_.is_active = true;
    if (liar_.lie() == LeaderLie::kFrameLeader)
        liar_.frame_leader();
    else if (liar_.lie() == LeaderLie::kFalseSignature || liar_.lie() == LeaderLie::kFalseLocks)
        commit_as_liar();
    else if (liar_node_ != 0 && !convicted_ && random_.below(6) == 0)
        give_liar_the_lead();
    check_accused();
    check_timestamps();
    check_approvals();
}

void LyingLeaderStory::check_approvals() {
    for (RaftNode id = 1; id <= count(); ++id) {
        if (!is_believed(id) || !node(id).up()) continue;
        const std::string changed = find_unapproved_change(node(id).replica(), node(id).store());
        if (!changed.empty())
            return fail(fmt::format("node {} has changed {} without approvals", id, changed));
    }
}

void LyingLeaderStory::check_timestamps() {
    constexpr std::int64_t kYearMicros = 365 * 86'400'000'000;  // beyond all jumps of the clock
    for (RaftNode id = 1; id <= count(); ++id) {
        if (is_believed(id) && node(id).up() &&
            decided_through(node(id).store()).value().wall_micros() >
                clock_.wall_micros() + kYearMicros)
            return fail(fmt::format("node {} has applied a timestamp in the far future", id));
    }
}

void LyingLeaderStory::check_accused() {
    for (RaftNode id = 1; id <= count(); ++id) {
        if (!is_believed(id) || !node(id).up()) continue;
        for (const auto& [accused, evidence] : node(id).replica().evidence()) {
            if (accused != liar_node_)
                return fail(fmt::format("node {} accuses node {}, which is honest", id, accused));
            convicted_ = convicted_ || node(id).replica().accused().value().contains(accused);
        }
    }
}

/// A complaint ends the term at every honest node, although the liar is still there.
void LyingLeaderStory::check_depositions() {
    const std::int64_t end = clock_.monotonic_nanos() + kDepositionNanos;
    for (const Complaint& complaint : std::vector(complaints_)) {
        if (node(complaint.node).life() != complaint.life) continue;
        for (RaftNode id = 1; id <= count() && !has_failed();) {
            const auto replica = node(id).groups().find(complaint.group);
            const Leadership lead = replica ? replica->leadership() : Leadership();
            if (!is_believed(id) || lead.leader == 0 || lead.term > complaint.term)
                ++id;
            else if (clock_.monotonic_nanos() < end)
                run_for(100);
            else
                fail(fmt::format("node {} still follows node {} in term {}", id, lead.leader,
                                 lead.term));
        }
    }
}

void LyingLeaderStory::judge() {
    is_over_ = true;
    check_depositions();
    // A falsified reply can look like a wait for a lock, and can leave sessions waiting until the liar is gone.
    if (is_whole_ && liar_.lie() != LeaderLie::kAnyReply)
        check_all_nodes_write([this] { liar_.frame_leader(); });
    if (is_whole_ && liar_node_ != 0) node(liar_node_).crash();
    TransactionStory::judge();
    check_accused();
}

}  // namespace aerolith::sim
