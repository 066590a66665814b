#include "sim/replica/lying_story.h"

#include "cluster/groups/group_frames.h"
#include "cluster/shards/shard_map.h"

namespace aerolith::sim {

namespace {
constexpr std::uint64_t kGossipMillis = 3'000;
constexpr std::uint64_t kSilenceMillis = 60'000;
constexpr std::uint64_t kPauseMillis = 500;
constexpr std::uint64_t kAttackMillis = 50;
/// A liar attacks 80 times in this period. It has a budget of complaints for each of four leaders and for the terms
/// without one, and a deposition takes two terms.
constexpr std::uint64_t kQuietMillis = 4'000;
constexpr RaftTerm kMaxQuietTerms = 30;

bool attacks_liveness(Lie lie) {
    return lie >= Lie::kInflate || lie == Lie::kFlood || lie == Lie::kWithhold ||
           lie == Lie::kLongLog || lie == Lie::kFalseCommit;
}
}  // namespace

LyingStory::LyingStory(std::uint64_t seed) : ReplicaStory(seed) {
    const bool is_byzantine = random_.below(2) == 0;
    choose(is_byzantine ? ReplicationMode::kByzantine : ReplicationMode::kCrash,
           static_cast<Lie>(random_.below(is_byzantine ? kLies : kLiesInCrashMode)));
    if (is_byzantine && random_.below(8) == 0) {
        const RaftNode second = 2 + random_.below(count() - 1);
        lies_.try_emplace(second, static_cast<Lie>(random_.below(kLies)));
    }
}

LyingStory::LyingStory(std::uint64_t seed, ReplicationMode mode, Lie lie, SigningGuards guards)
    : ReplicaStory(seed), guards_(guards) {
    choose(mode, lie);
}

// Not the founder, which is a quorum of its own for a while.
void LyingStory::choose(ReplicationMode mode, Lie lie) {
    mode_ = mode;
    if (mode == ReplicationMode::kByzantine) set_count(4);
    lies_ = {{2 + random_.below(count() - 1), lie}};
}

std::unique_ptr<ReplicaNode> LyingStory::make_node(RaftNode id) {
    std::unique_ptr<ReplicaNode> made = ReplicaStory::make_node(id);
    ReplicaNode& node = *made;
    node.replication = {mode_};
    node.signing_guards = guards_;
    if (lies_.size() > 1) node.on_fatal = [](const std::string&) {};
    const auto lie = lies_.find(id);
    if (lie == lies_.end()) return made;
    node.on_fatal = [](const std::string&) {};
    // Who wants to lead with less than its voters have does not refuse itself.
    if (mode_ == ReplicationMode::kByzantine) node.signing_guards.disable(SigningGuards::kNewTerm);
    auto& teller = tellers_[id] = std::make_unique<Liar>(id, lie->second, mode_, random_);
    node.twist = [this, &node, &liar = *teller](RaftNode to, std::string frame,
                                                const RaftReplica& honest) {
        if (mode_ == ReplicationMode::kByzantine && !is_whole_) return frame;
        node.forgets = liar.lie() == Lie::kAmnesia;
        return liar.twist(to, std::move(frame), honest);
    };
    return made;
}

/// In byzantine mode fewer than four members endure nobody.
void LyingStory::propose() {
    if (ReplicaNode* lead = is_whole_ ? nullptr : leader()) {
        const RaftStatus status = lead->replica().status();
        is_whole_ = count_voters(status.configuration) == count() &&
                    lead->replica().applied_index() == status.last_index;
    }
    ReplicaStory::propose();
    if (is_whole_ && !is_over_) attack();
    if (!is_whole_ || is_over_ || random_.below(8)) return;
    if (tells(Lie::kWithhold)) soon([this] { silence_leader(); });
    if (tells(Lie::kAmnesia)) soon([this] { discard(); });
}

void LyingStory::attack() {
    for (const auto& [id, liar] : tellers_) {
        for (RaftNode to = 1; to <= count() && node(id).up(); ++to) {
            // A member that does not know of all voters yet tolerates no liar.
            if (to == id || !node(to).up() ||
                count_voters(node(to).replica().status().configuration) < count())
                continue;
            const std::string frame = liar->attack(to, node(id).replica());
            if (frame.empty()) continue;
            std::string message;
            append_group_frame(message, kSystemGroup, frame);
            network_.send(id, to, std::move(message));
        }
    }
}

void LyingStory::soon(std::function<void()> then) {
    scheduler_.schedule_after(
        std::chrono::milliseconds(1 + random_.below(4 * network_.faults.delay_millis)),
        std::move(then));
}

/// It hears what its members have acknowledged, and nobody hears of it.
void LyingStory::silence_leader() {
    ReplicaNode* lead = leader();
    for (RaftNode id = 1; lead && !is_over_ && id <= count(); ++id) {
        if (id != lead->id()) network_.cut(lead->id(), id);
    }
}

/// Whoever knew better than the liar is not heard.
void LyingStory::discard() {
    ReplicaNode& liar = node(first_liar());
    if (is_over_ || !liar.up()) return;
    silence_leader();
    liar.crash();
    soon([this, &liar] {
        if (!is_over_ && !liar.up()) start(liar);
    });
}

bool LyingStory::tells(Lie lie) const {
    return std::ranges::any_of(lies_, [lie](const auto& each) { return each.second == lie; });
}

bool LyingStory::may_split() const {
    if (mode_ == ReplicationMode::kByzantine) return lies_.size() > 1;
    return tells(Lie::kEquivocate) || tells(Lie::kDoubleVote) || tells(Lie::kLongLog);
}

bool LyingStory::some_honest_pair(
    const std::function<bool(const RaftReplica&, const RaftReplica&)>& holds) {
    for (RaftNode one = 1; one <= count(); ++one) {
        for (RaftNode other = 1; other <= count(); ++other) {
            if (is_honest(one) && is_honest(other) &&
                holds(node(one).replica(), node(other).replica()))
                return true;
        }
    }
    return false;
}

bool LyingStory::have_diverged() {
    return some_honest_pair([](const RaftReplica& one, const RaftReplica& other) {
        const RaftIndex index = std::min(one.applied_index(), other.applied_index());
        const Digest* first = one.gate().chain().head_at(index);
        const Digest* second = other.gate().chain().head_at(index);
        return first && second && *first != *second;
    });
}

bool LyingStory::logs_mismatch() {
    return some_honest_pair([](const RaftReplica& one, const RaftReplica& other) {
        for (RaftIndex index = one.gate().chain().last_index(); index > 0; --index) {
            const ChainLink* first = one.gate().chain().at(index);
            const ChainLink* second = other.gate().chain().at(index);
            if (first && second && first->term == second->term) return first->head != second->head;
        }
        return false;
    });
}

void LyingStory::check_accused() {
    for (RaftNode id = 1; id <= count(); ++id) {
        if (!is_honest(id)) continue;
        for (const auto& [accused, evidence] : node(id).replica().gate().convicted()) {
            if (is_honest(accused))
                return fail(fmt::format("node {} accuses node {}, which is honest", id, accused));
            convicted_ = true;
        }
    }
}

/// What the state says of liars is what members have found out themselves.
void LyingStory::check_recorded() {
    for (RaftNode id = 1; id <= count(); ++id) {
        if (!is_honest(id) || !node(id).up()) continue;
        const Result<std::set<RaftNode>> recorded = node(id).replica().accused();
        if (!recorded.ok()) return fail("evidence in the state: " + recorded.error().message());
        for (RaftNode accused : *recorded) {
            if (!node(id).replica().gate().convicted().contains(accused))
                return fail(fmt::format("node {} does not heed what it has of {}", id, accused));
        }
    }
}

void LyingStory::judge() {
    is_over_ = true;
    run_for(kGossipMillis);
    check_accused();
    check_recorded();
    if (mode_ == ReplicationMode::kCrash)
        judge_crash_mode();
    else if (!may_split())
        judge_byzantine_mode();
}

void LyingStory::judge_crash_mode() {
    const Lie lie = lies_.begin()->second;
    if (!may_split() && logs_mismatch())
        return fail(fmt::format("logs differ within a term by a lie: {}", name_of(lie)));
    if (!may_split() && have_diverged())
        return fail(fmt::format("members differ by a lie: {}", name_of(lie)));
    // Whoever helps a shorter log to the lead makes others forget, and need not sign for it.
    if (lie == Lie::kLongLog || lie == Lie::kDoubleVote) return;
    unproven_ = have_diverged() && !convicted_;
    if (unproven_ && guards_.on(SigningGuards::kEvidence)) return;
    if (unproven_) return fail(fmt::format("members differ, unproven: {}", name_of(lie)));
    ReplicaNode* lead = leader();
    if (lead && is_honest(lead->id()) && !convicted_) check_writes(*lead);
}

void LyingStory::judge_byzantine_mode() {
    const Lie lie = lies_.begin()->second;
    if (have_diverged()) return fail(fmt::format("members differ by a lie: {}", name_of(lie)));
    const bool guards_liveness =
        guards_.on(SigningGuards::kTerms) || guards_.on(SigningGuards::kProgress);
    if (is_whole_ && guards_liveness && attacks_liveness(lie)) go_on_with_liar();
    if (is_whole_ && !has_failed()) go_on_without_liar();
    if (have_diverged()) return fail(fmt::format("members differ after a lie: {}", name_of(lie)));
    check_accused();
}

void LyingStory::run_under_attack(std::uint64_t millis) {
    for (std::uint64_t waited = 0; waited < millis; waited += kAttackMillis) {
        attack();
        run_for(kAttackMillis);
    }
}

std::uint64_t LyingStory::highest_honest(std::uint64_t RaftStatus::*field) {
    std::uint64_t highest = 0;
    for (RaftNode id = 1; id <= count(); ++id)
        if (is_honest(id)) highest = std::max(highest, node(id).replica().status().*field);
    return highest;
}

void LyingStory::go_on_with_liar() {
    const Lie lie = lies_.begin()->second;
    // Some lies need the leadership, and one an election.
    if (ReplicaNode* lead = leader(); lead && (lie == Lie::kStall || lie == Lie::kStarve)) {
        lead->replica().transfer_leadership(first_liar(), [](RaftOutcome) {});
        run_for(kPauseMillis);
    } else if (lead && lie == Lie::kPreempt) {
        lead->crash();
        start(*lead);
    }
    if (has_failed()) return;
    const RaftIndex goal = highest_honest(&RaftStatus::last_index) + 1;
    for (std::uint64_t waited = 0, id = 1; id <= count() && !has_failed();) {
        if (!is_honest(id) || node(id).replica().applied_index() >= goal) {
            ++id;
            continue;
        }
        if ((waited += kPauseMillis) > kSilenceMillis)
            return fail(fmt::format("node {} makes no progress under a lie: {}{}", id, name_of(lie),
                                    where()));
        propose();
        run_under_attack(kPauseMillis);
    }
    const RaftTerm before = highest_honest(&RaftStatus::term);
    run_under_attack(kQuietMillis);
    if (const RaftTerm terms = highest_honest(&RaftStatus::term) - before; terms > kMaxQuietTerms)
        fail(fmt::format("one member forces {} terms by a lie: {}", terms, name_of(lie)));
}

void LyingStory::go_on_without_liar() {
    if (node(first_liar()).up()) node(first_liar()).crash();
    const std::size_t before = acknowledged();
    for (std::uint64_t waited = 0; waited < kSilenceMillis; waited += kPauseMillis) {
        run_for(kPauseMillis);
        if (acknowledged() == before) propose();
        ReplicaNode* lead = leader();
        if (!lead || acknowledged() == before) continue;
        run_for(kPauseMillis);
        const RaftIndex index = lead->replica().applied_index();
        bool together = true;
        for (RaftNode id = 1; id <= count(); ++id)
            together &= !is_honest(id) || node(id).replica().applied_index() == index;
        if (together) return check_writes(*lead);
    }
    std::string where;
    for (RaftNode id = 1; id <= count(); ++id) {
        if (!is_honest(id)) continue;
        const RaftReplica& replica = node(id).replica();
        const RaftStatus status = replica.status();
        where += fmt::format(" [node {} state {} term {} leader {} last {} applied {}]", id,
                             static_cast<int>(status.state), status.term, status.leader,
                             status.last_index, replica.applied_index());
    }
    fail(fmt::format("the honest do not go on after a lie: {}{}", name_of(lies_.begin()->second),
                     where));
}

}  // namespace aerolith::sim
