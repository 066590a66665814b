#include "txn/byzantine/byzantine_commits.h"

#include "cluster/commands/write_transaction.h"
#include "cluster/replica/raft_replica.h"
#include "cluster/state/commit_checker.h"
#include "cluster/state/member_keys.h"
#include "storage/spill/spill_space.h"
#include "txn/byzantine/endorsement.h"
#include "txn/gateway/commit_groups.h"
#include "txn/protocol/leader_errors.h"
#include "txn/write_observer.h"

namespace aerolith {

namespace {

/// If the entry has not arrived after this long, the node asks a quorum whether it exists.
constexpr std::chrono::milliseconds kEntryIsLate{50};

/// Returns the leader's offence if the verdict shows one, given that it granted the locks.
const char* offence_behind(CommitVerdict verdict) {
    switch (verdict) {
        case CommitVerdict::kRowChanged:
            return "it let two transactions write one row";
        case CommitVerdict::kTableLocked:
            return "it granted conflicting table locks";
        case CommitVerdict::kReadChanged:
            return "it did not validate a serializable transaction";
        case CommitVerdict::kLockConflict:
        case CommitVerdict::kLockedRowChanged:
            return "it granted conflicting locks";
        default:
            return nullptr;
    }
}

Error error_of_decision(const CommitDecision& decision) {
    const CommitVerdict verdict = decision.verdict;
    if (decision.detail == kOutdatedEndorsement) return rejected_commit().detail(decision.detail);
    if (verdict == CommitVerdict::kNotAuthorized)
        return error(SqlState::kInsufficientPrivilege,
                     "permission denied: the replicas rejected the commit of node {}",
                     decision.origin.node)
            .detail(decision.detail)
            .hint(
                "Run the transaction at a node that has the authority; see "
                "aerolith.node_authority.");
    if (verdict == CommitVerdict::kLockConflict || verdict == CommitVerdict::kLockedRowChanged ||
        verdict == CommitVerdict::kGroupLockConflict)
        return rejected_commit().detail(std::string(kLockConflictDetail));
    if (verdict == CommitVerdict::kLockUnverifiable)
        return rejected_commit().detail(
            "The transaction has held a lock for so long that the replicas cannot check it.");
    return rejected_commit();
}

}  // namespace

bool ByzantineCommits::guards(SigningGuards::Guard guard) const {
    return replica_.guards().on(guard);
}

Result<std::uint32_t> ByzantineCommits::take_slot() {
    std::lock_guard lock(slots_mutex_);
    if (free_slots_.empty() && slots_ == CommitTicket::kSlots)
        return Error(SqlState::kInsufficientResources,
                     "could not commit: this node has too many concurrent commits");
    if (free_slots_.empty()) return slots_++;
    const std::uint32_t slot = free_slots_.back();
    free_slots_.pop_back();
    return slot;
}

Status ByzantineCommits::commit(LockOwner& session, CommitRequest request) {
    TRY(entry_checks_.await(*request.cancel));
    TRY(await_own_key(*request.cancel));
    if (request.observer) TRY(request.observer->before_signing(request.entry));
    const std::uint32_t slot = TRY(take_slot());
    Status result = commit_in_slot(GatewayLocks::session_of(session), request, slot);
    // The gateways count the transactions of a cut.
    if (result.ok() && !inserts_cut(request.entry))
        commits_.fetch_add(1, std::memory_order_relaxed);
    std::lock_guard lock(slots_mutex_);
    free_slots_.push_back(slot);
    return result;
}

Status ByzantineCommits::commit_in_slot(GatewaySession& session, CommitRequest& request,
                                        std::uint32_t slot) {
    const Origin origin{client_.self(), requests_.next_number()};
    CommitConditions& conditions = *request.conditions;
    conditions.ticket = TRY(next_ticket(store_, origin.node, slot));
    const CommitAuthor author =
        TRY(sign({origin, conditions, request.entry, {.role = request.role}}, &request));

    const OriginRegistry::OutcomePtr outcome = origins_.expect(origin.number, conditions.ticket);
    session.set_committing(outcome);
    Pending commit{session, request, origin.number, *outcome, author};
    Status result = await_outcome(commit);
    session.set_committing(nullptr);
    origins_.discard(origin.number);
    return result;
}

Status ByzantineCommits::await_own_key(CancelToken& cancel) {
    const PublicKey own = replica_.signing().signatures->own_key();
    const Deadline deadline = client_.next_leader_deadline();
    if (TRY(is_removed_member(store_, client_.self())))
        return Error(SqlState::kCannotConnectNow,
                     "could not commit: this node has been removed from the cluster");
    for (;; client_.pause()) {
        if (TRY(read_member_key(store_, client_.self())) == own) return {};
        TRY(cancel.check());
        if (deadline.passed() || client_.stopped())
            return Error(SqlState::kCannotConnectNow,
                         "could not commit: the cluster has not recorded the key of this node")
                .hint("Check in aerolith.nodes that this node has joined the cluster.");
    }
}

Result<CommitAuthor> ByzantineCommits::sign(const CheckedCommit& commit,
                                            const CommitRequest* request) const {
    const SigningOptions& signing = replica_.signing();
    CommitDigest digest = TRY(CommitDigest::begin(signing.cluster, commit));
    if (request) {
        const Pause pause = yielding_pause(request->cancel);
        TRY(requests_.for_each_in_log_order(*request, [&](std::string_view writes) -> Status {
            TRY(digest.add(writes));
            return request->large_writes ? pause() : Status();
        }));
    }
    return CommitAuthor{commit.author.role, signing.signatures->sign_and_cache(digest.finish())};
}

// A leader may keep a request and log it much later. So once a request is out, only the log can end
// the commit: with the entry, or with another one that uses up its ticket.
Status ByzantineCommits::await_outcome(Pending& commit) {
    CancelToken& cancel = *commit.request.cancel;
    const auto give_up = [&](Error cause) {
        if (commit.requests == 0) return cause;
        return cancel.is_cancelled() ? commit_wait_cancelled() : outcome_unknown();
    };
    commit.deadline = client_.next_leader_deadline();
    for (LeaderWatch::Request watched;;) {
        Result<Leadership> leader = client_.leader(commit.deadline, cancel);
        // The order matters: entries that this node missed may have consumed the ticket before the decision.
        if (commit.requests > 0 && commit.outcome.missed.load()) return outcome_unknown();
        if (commit.outcome.decided.is_set()) return conclude(commit);
        if (!leader.ok()) return give_up(leader.take_error());
        if (commit.failure && !guards(SigningGuards::kAbandonment))
            return std::move(*commit.failure);

        const bool was_abandoned = commit.failure.has_value();
        Result<std::optional<std::string>> request = next_request(commit, *leader);
        if (!request.ok()) {
            if (commit.requests == 0) return request.take_error();
            commit.failure = request.take_error();
        } else if (*request) {
            if (commit.requests++ == 0) watched = client_.watch_request(1 + commit.staged.parts);
            Result<Reply> reply =
                client_.call_long(*leader, std::move(**request), cancel, commit.deadline);
            if (reply.ok() && reply->verdict == Verdict::kDone && !commit.failure &&
                !guards(SigningGuards::kOwnEntry))
                return {};
            if (reply.ok())
                take_reply(commit, *reply);
            else if (!commit.failure)
                commit.failure = reply.take_error();
        }
        if (commit.outcome.decided.is_set() && !commit.outcome.missed.load())
            return conclude(commit);
        if (cancel.is_cancelled()) return give_up(cancel.error());
        if (commit.deadline.passed()) return give_up(no_leader_error());
        if (was_abandoned || !commit.failure) client_.pause();
    }
}

Result<std::optional<std::string>> ByzantineCommits::next_request(Pending& commit,
                                                                  const Leadership& leader) {
    if (commit.failure) {
        AbandonRequest abandon{client_.head(leader), commit.number,
                               commit.request.conditions->ticket};
        abandon.author = TRY(sign(abandon.command(client_.self()), nullptr));
        return std::optional(encode_request(abandon));
    }
    if (requests_.needs_staging(commit.request) && commit.staged.term != leader.term) {
        commit.staged = TRY(requests_.stage(commit.session, commit.request, commit.number));
        commit.deadline = client_.next_leader_deadline();
        if (commit.staged.term != leader.term) return std::optional<std::string>();
    }
    return requests_.message(commit.session, leader, commit.request, commit.staged, commit.number,
                             commit.author);
}

void ByzantineCommits::take_reply(Pending& commit, Reply& reply) {
    if (reply.verdict == Verdict::kDone) {
        if (!verify_done(commit, reply) || commit.failure) return;
        std::lock_guard lock(commit.session.mutex);
        if (commit.session.term == reply.term && commit.outcome.applied.is_set())
            commit.session.clear_locks();  // the leader has released the locks
        return;
    }
    if (commit.failure || (reply.verdict != Verdict::kFailed && reply.verdict != Verdict::kLost))
        return;
    // An earlier request, whose reply was lost, may have succeeded.
    if (commit.requests == 1) commit.refused_in = reply.term;
    if (reply.verdict == Verdict::kFailed) {
        commit.failure = std::move(*reply.error);
        return;
    }
    std::lock_guard lock(commit.session.mutex);
    if (commit.session.term != reply.term) return;
    locks_.lose(commit.session);
    commit.failure = locks_lost_error();
}

// An honest leader replies only after it has applied the entry, so a quorum must have the entry.
bool ByzantineCommits::verify_done(Pending& commit, const Reply& reply) {
    OriginRegistry::Outcome& outcome = commit.outcome;
    if (wait(outcome.decided, Deadline::after(kEntryIsLate)) == WaitResult::kReady) return true;
    CancelToken never;
    const Status caught_up = quorum_.catch_up(commit.deadline, never);
    if (outcome.decided.is_set()) return true;
    if (!caught_up.ok() || outcome.missed.load()) return false;
    replica_.depose(reply.term, "it reported a commit that is not in the log");
    return false;
}

Status ByzantineCommits::conclude(Pending& commit) {
    const CommitDecision& decision = commit.outcome.decision;
    if (decision.verdict == CommitVerdict::kCommitted) {
        if (commit.refused_in != 0)
            replica_.depose(commit.refused_in, "it reported a failure of a commit that it logged");
        if (commit.request.log_index) *commit.request.log_index = decision.index;
        return {};
    }
    // Locks from an earlier term, such as those of a prepared transaction, are no evidence against this leader. Neither
    // are those of a cut, which other nodes have reported.
    std::unique_lock lock(commit.session.mutex);
    const bool has_granted_locks = commit.session.began_in == decision.term &&
                                   commit.request.ends_prepared.empty() &&
                                   !inserts_cut(commit.request.entry);
    lock.unlock();
    if (const char* offence = offence_behind(decision.verdict); offence && has_granted_locks)
        replica_.depose(decision.term, offence);
    if (decision.verdict == CommitVerdict::kAbandoned && commit.failure)
        return std::move(*commit.failure);
    return error_of_decision(decision);
}

Result<Timestamp> ByzantineCommits::snapshot(CancelToken& cancel) {
    if (!guards(SigningGuards::kReadQuorum)) return requests_.snapshot(cancel);
    const Deadline deadline = client_.next_leader_deadline();
    const LeaderWatch::Request watched = client_.watch_request();
    // After a change of mode, certificates cover the earlier commits only once there is a leader.
    TRY(client_.leader(deadline, cancel));
    TRY(quorum_.catch_up(deadline, cancel));
    TRY(entry_checks_.await(cancel));
    if (locks_.groups() && replica_.mode_changes() > 0) TRY(pass_oracle_timestamps(cancel));
    return visible();
}

// Before a change of mode, commit groups have committed above the system group's last commit, but below the oracle's mark.
Status ByzantineCommits::pass_oracle_timestamps(CancelToken& cancel) {
    if (has_passed_oracle_) return {};
    if (const Timestamp mark = TRY(closed_timestamp(store_)); visible() < mark) {
        SystemLockOwner owner(locks_);
        (void)commit_in_system_group(locks_.groups()->host(), owner, WriteTransactionBuilder({}),
                                     cancel);
        TRY(cancel.check());
        if (visible() < mark) return no_leader_error();
    }
    has_passed_oracle_ = visible() != Timestamp();
    return {};
}

Result<Timestamp> ByzantineCommits::begin_serializable(LockOwner& owner, CancelToken& cancel) {
    if (!guards(SigningGuards::kReadQuorum)) return requests_.begin_serializable(owner, cancel);
    const Timestamp confirmed = TRY(snapshot(cancel));
    const Timestamp granted = TRY(requests_.begin_serializable(owner, cancel));
    if (granted >= confirmed && granted <= visible()) return granted;
    GatewaySession& session = GatewayLocks::session_of(owner);
    std::unique_lock lock(session.mutex);
    const RaftTerm term = session.answered_in;
    lock.unlock();
    return client_.depose_for_false_reply(term, "it gave a snapshot that a quorum contradicts");
}

Status ByzantineCommits::close(Timestamp timestamp, CancelToken& cancel) {
    if (timestamp <= visible()) return {};
    const Reply reply = TRY(requests_.ask_to_close(timestamp, cancel));
    if (!guards(SigningGuards::kClosedPast)) return client_.await_reply(reply, cancel);
    TRY(quorum_.catch_up(client_.next_leader_deadline(), cancel));
    if (timestamp <= visible() || timestamp <= TRY(closed_timestamp(store_))) return {};
    return client_.depose_for_false_reply(reply.term,
                                          "it reported a timestamp as closed that is not");
}

}  // namespace aerolith
