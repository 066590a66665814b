#include "txn/gateway/gateway_locks.h"

#include <algorithm>
#include <boost/unordered/unordered_flat_set.hpp>

#include "common/assert.h"
#include "common/mutex_held.h"
#include "runtime/statement_cancel.h"
#include "txn/gateway/commit_groups.h"
#include "txn/locks/lock_wait_event.h"
#include "txn/locks/lock_wait_timer.h"
#include "txn/protocol/leader_errors.h"

namespace aerolith {

void GatewayLocks::attach(LockOwner& owner) {
    std::lock_guard lock(sessions_mutex_);
    owner.gateway_ = std::make_shared<GatewaySession>(owner, next_id_++);
    sessions_.push_back(owner.gateway_);
}

// maintain() may still hold a pointer to the session. The `detached` flag, set under the mutex, keeps it from using the
// destroyed owner.
void GatewayLocks::detach(LockOwner& owner) {
    ASSERT(owner.held_.empty());
    GatewaySession& session = *owner.gateway_;
    std::scoped_lock lock(sessions_mutex_, session.mutex);
    owner.advisory_.clear_session();
    session.detached = true;
    std::erase(sessions_, owner.gateway_);
    if (!session.introduced) return;
    ended_.push_back(session.id);
    wake_maintenance_();
}

std::vector<GatewaySessionPtr> GatewayLocks::sessions() {
    std::lock_guard lock(sessions_mutex_);
    return sessions_;
}

Result<bool> GatewayLocks::prepare(GatewaySession& session, const Leadership& leader) {
    DEBUG_ASSERT(is_held(session.mutex));
    if (session.lost) return locks_lost_error();
    if (session.term > leader.term) return false;
    if (session.term < leader.term) {
        // The session was not part of this node's registration, so the new leader does not have its locks.
        if (!session.holds_nothing()) {
            lose(session);
            return locks_lost_error();
        }
        session.term = leader.term;
        session.release_from = 0;
    }
    if (session.holds_nothing()) {
        session.known_in = leader.term;
        session.drops_before = origins_.drops();
    }
    if (session.numbers.empty()) session.began_in = leader.term;
    session.introduced = true;
    return true;
}

Result<LockEpoch> GatewayLocks::lock_epoch(LockOwner& owner,
                                           const std::function<RaftIndex()>& applied,
                                           CancelToken& cancel) {
    GatewaySession& session = session_of(owner);
    for (const Deadline deadline = client_.next_leader_deadline(); !deadline.passed();
         client_.pause()) {
        const Leadership leader = TRY(client_.leader(deadline, cancel));
        const RaftIndex index = applied();  // first, so that drops() covers it
        const std::lock_guard lock(session.mutex);
        if (!TRY(prepare(session, leader))) continue;
        if (session.drops_before != origins_.drops()) return locks_lost_error();
        return LockEpoch{client_.self(), leader.term, client_.head(leader).incarnation, index};
    }
    return no_leader_error();
}

void GatewayLocks::lose(GatewaySession& session) {
    DEBUG_ASSERT(is_held(session.mutex));
    session.lost = true;
    if (session.owner.advisory_.session_size() > 0 && session.owner.session_token)
        session.owner.session_token->cancel(CancelReason::kAdvisoryLocksLost);
}

Status GatewayLocks::ask(
    GatewaySession& session, CancelToken& cancel,
    const std::function<std::string(const RequestHead&, const SessionHead&, std::uint64_t)>& make,
    const std::function<Status(const Reply&, std::uint64_t)>& accept) {
    Deadline deadline = client_.next_leader_deadline();
    for (;; client_.pause()) {
        Leadership leader = TRY(client_.leader(deadline, cancel));
        std::string request;
        std::uint64_t number = 0;
        bool ready = false;
        {
            std::lock_guard lock(session.mutex);
            ready = TRY(prepare(session, leader));
            if (ready) {
                number = session.next_number++;
                request = make(client_.head(leader), session.head(), number);
            }
        }
        Result<Reply> reply = Reply{};
        if (ready) reply = client_.call_long(leader, std::move(request), cancel, deadline);
        std::unique_lock lock(session.mutex);
        const bool counts = reply.ok() && ready && session.term == leader.term;
        if (!counts || reply->verdict == Verdict::kStale) {
            if (ready && session.term == leader.term) session.release_unacknowledged(number);
            TRY(std::move(reply));
            TRY(cancel.check());
            if (deadline.passed()) return no_leader_error();
            continue;
        }
        if (reply->verdict == Verdict::kLost) {
            lose(session);
            return locks_lost_error();
        }
        session.release_from = 0;
        session.end_unconfirmed = false;
        session.leased_tables.locks.clear();
        if (reply->verdict == Verdict::kFailed) {
            if (reply->error->state() == SqlState::kQueryCanceled && cancel.is_cancelled())
                return cancel.error();
            return std::move(*reply->error);
        }
        if (Status accepted = accept(*reply, number); !accepted.ok()) {
            if (client_.is_byzantine() && accepted.error().state() == SqlState::kProtocolViolation)
                return client_.depose_for_false_reply(leader.term, "it sent a malformed reply");
            return accepted;
        }
        session.answered_in = leader.term;
        lock.unlock();
        return client_.await_reply(*reply, cancel);
    }
}

Result<LockOutcome> GatewayLocks::acquire_as(LockOwner& owner, AcquireKind kind, const LockTag& tag,
                                             std::uint8_t mode, WaitPolicy policy,
                                             CancelToken& cancel) {
    GatewaySession& session = session_of(owner);
    LockOutcome outcome = LockOutcome::kNotAvailable;
    const Waiting waiting(wait_event_of(tag.lock_class));
    LockWaitTimer::Scope timed(owner, {tag, mode});
    OracleTime granted;
    TRY(ask(
        session, cancel,
        [&](const RequestHead& head, const SessionHead& of_session, std::uint64_t number) {
            return encode_request(
                AcquireRequest{head, of_session, number, kind, LockName(tag, mode), policy});
        },
        [&](const Reply& reply, std::uint64_t number) -> Status {
            const auto answer = TRY(reply.as<AcquireAnswer>());
            outcome = answer.outcome;
            granted = {answer.newest, reply.visible};
            // A caller that blocks assumes that it has the lock, and would write without a commit condition.
            if (outcome == LockOutcome::kNotAvailable && policy == WaitPolicy::kBlock &&
                client_.is_byzantine())
                return client_.depose_for_false_reply(
                    session.term, "it refused a lock instead of waiting for it");
            if (outcome == LockOutcome::kNotAvailable) return {};
            if (kind == AcquireKind::kSessionAdvisory) {
                owner.advisory_.set_session_count(tag, mode, 1);
            } else {
                session.record(tag, mode, number);
            }
            return {};
        }));
    // The commits of earlier holders must be visible, also those in the commit groups.
    if (groups_ && !client_.is_byzantine()) {
        if (granted.timestamp == Timestamp()) TRY(snapshots_.take(cancel));
        TRY(client_.reach(granted, cancel));
    }
    if (outcome != LockOutcome::kNotAvailable || policy == WaitPolicy::kOutwait)
        timed.set_acquired();
    return outcome;
}

Result<LockOutcome> GatewayLocks::acquire(LockOwner& owner, const LockTag& tag, std::uint8_t mode,
                                          WaitPolicy policy, CancelToken& cancel) {
    GatewaySession& session = session_of(owner);
    {
        std::lock_guard lock(session.mutex);
        if (session.lost) return locks_lost_error();
        if (session.covers(tag, mode)) return LockOutcome::kAcquired;
    }
    return acquire_as(owner, AcquireKind::kPlain, tag, mode, policy, cancel);
}

template <class Request>
Status GatewayLocks::ask_for_many(
    GatewaySession& session, const std::vector<LockName>& names, CancelToken& cancel,
    const std::function<Result<std::size_t>(const Reply&)>& count_held) {
    return ask(
        session, cancel,
        [&](const RequestHead& head, const SessionHead& of_session, std::uint64_t number) {
            session.next_number = number + names.size();
            return encode_request(Request{head, of_session, number, names});
        },
        [&](const Reply& reply, std::uint64_t number) -> Status {
            const std::size_t held = TRY(count_held(reply));
            for (std::size_t i = 0; i < held; ++i)
                session.record(names[i].tag(), names[i].mode, number + i);
            return {};
        });
}

Result<std::optional<Timestamp>> GatewayLocks::acquire_all(LockOwner& owner,
                                                           std::span<const Wanted> wanted,
                                                           CancelToken& cancel) {
    GatewaySession& session = session_of(owner);
    std::vector<LockName> names;
    {
        std::lock_guard lock(session.mutex);
        if (session.lost) return locks_lost_error();
        for (const auto& [tag, mode] : wanted) {
            const LockName name(tag, mode);
            if (!session.covers(tag, mode) && std::ranges::find(names, name) == names.end())
                names.push_back(name);
        }
    }
    std::optional<Timestamp> newest;
    if (names.empty()) return newest;
    if (!client_.has_remote_leader()) return LockManager::acquire_all(owner, wanted, cancel);
    newest = TRY(lock_tables_under_lease(session, names, cancel));
    if (newest) return newest;
    const Waiting waiting(wait_event_of(names.front().tag().lock_class));
    LockWaitTimer::Scope timed(owner, names.front(), names.size() - 1);
    TableLeaseId lease;
    OracleTime granted;
    CatalogLease::Confirmation confirmation{
        {}, origins_.drops(), Deadline::after(CatalogLease::kDuration)};
    TRY(ask_for_many<AcquireAllRequest>(
        session, names, cancel, [&](const Reply& reply) -> Result<std::size_t> {
            const auto answer = TRY(reply.as<AcquireAllAnswer>());
            if (answer.newest != Timestamp() && client_.trusts_snapshots()) newest = answer.newest;
            if (groups_ || !client_.is_byzantine()) lease = {reply.term, answer.table_lease};
            if (answer.is_from_oracle) granted = {answer.newest, reply.visible};
            if (lease.number != 0 && (!groups_ || client_.is_byzantine()))
                table_lease_.add(lease, names, confirmation.drops);
            return names.size();
        }));
    if (groups_ && !client_.is_byzantine()) {
        // Point statements take no snapshot, so they may use the lease only once this node has caught up with the grant.
        if (granted.timestamp == Timestamp()) {
            newest = TRY(snapshot_confirming(lease, cancel)).timestamp;
        } else {
            TRY(client_.reach(granted, cancel));
            confirmation.lease = lease;
            if (lease.number != 0)
                groups()->catalog_lease().confirm(confirmation, granted.timestamp);
        }
        if (lease.number != 0) table_lease_.add(lease, names, confirmation.drops);
    }
    timed.set_acquired();
    return newest;
}

Status GatewayLocks::check_not_lost(LockOwner& owner, CancelToken& cancel) {
    GatewaySession& session = session_of(owner);
    {
        const std::lock_guard lock(session.mutex);
        if (session.lost) return locks_lost_error();
        if (session.holds_nothing() || session.drops_before == origins_.drops()) return {};
    }
    // Only the leader knows whether it has granted the locks before or after it dropped those of this node.
    return ask_for_many<AcquireRowsRequest>(
        session, {}, cancel, [](const Reply&) -> Result<std::size_t> { return std::size_t{0}; });
}

std::size_t GatewayLocks::lock_ahead(LockOwner& owner, std::span<const Wanted> rows,
                                     CancelToken& cancel) {
    GatewaySession& session = session_of(owner);
    std::vector<std::size_t> wanted;  // indexes into rows, without duplicates and held locks
    std::vector<LockName> names;
    {
        std::lock_guard lock(session.mutex);
        boost::unordered_flat_set<std::uint64_t> seen;
        for (std::size_t i = 0; i < rows.size(); ++i) {
            if (session.covers(rows[i].tag, rows[i].mode) || !seen.insert(rows[i].tag.low).second)
                continue;
            wanted.push_back(i);
            names.emplace_back(rows[i].tag, rows[i].mode);
        }
    }
    if (names.empty()) return rows.size();
    std::size_t locked = 0;
    // Errors are ignored: acquire() reports them if the statement needs the row.
    (void)ask_for_many<AcquireRowsRequest>(
        session, names, cancel, [&](const Reply& reply) -> Result<std::size_t> {
            const auto answer = TRY(reply.as<AcquireRowsAnswer>());
            return locked = std::min<std::size_t>(answer.locked, names.size());
        });
    return locked < names.size() ? wanted[locked] : rows.size();
}

bool GatewayLocks::claim_rows(LockOwner& owner, std::span<const LockTag> rows) {
    std::vector<Wanted> wanted;
    for (const LockTag& row : rows)
        wanted.push_back({row, static_cast<std::uint8_t>(RowLockMode::kUpdate)});
    return lock_ahead(owner, wanted, statement_cancel_token()) == rows.size();
}

bool GatewayLocks::holds(const LockOwner& owner, const LockTag& tag, std::uint8_t mode) {
    GatewaySession& session = session_of(owner);
    std::lock_guard lock(session.mutex);
    auto found = session.masks.find(tag);
    return found != session.masks.end() && (found->second & lock_bit(mode));
}

Status GatewayLocks::bound_memory(LockOwner& owner, const StopRequest*) {
    GatewaySession& session = session_of(owner);
    std::lock_guard lock(session.mutex);
    if (owner.row_lock_bytes() > max_bytes_) session.evict_old_row_locks();
    return {};
}

Result<std::vector<LockName>> GatewayLocks::held(LockOwner& owner) {
    GatewaySession& session = session_of(owner);
    std::lock_guard lock(session.mutex);
    if (!session.knows_all_locks())
        return Error(SqlState::kProgramLimitExceeded,
                     "transaction has locked too many rows to be prepared")
            .hint("Commit it in one phase, or start the server with a larger --write-memory.");
    return held_locks(owner);
}

void GatewayLocks::release_after(LockOwner& owner, std::size_t position) {
    GatewaySession& session = session_of(owner);
    bool needs_confirmation = false;
    {
        std::lock_guard lock(session.mutex);
        needs_confirmation = session.may_block_others();
        if (!session.truncate_locks(position)) return;
    }
    send_release(session, false, needs_confirmation);
}

void GatewayLocks::end_transaction(LockOwner& owner) {
    GatewaySession& session = session_of(owner);
    bool needs_confirmation = false;
    {
        std::lock_guard lock(session.mutex);
        needs_confirmation = session.may_block_others();
        const bool must_notify = session.truncate_locks(0) || session.has_begun ||
                                 (session.release_from != 0 && !session.end_unconfirmed);
        session.has_begun = false;
        if (session.lost) {  // session-level advisory locks are lost too
            session.owner.advisory_.clear_session();
            session.release_from = 0;
            session.lost = false;
            return;
        }
        if (!must_notify) return;
        session.end_unconfirmed = true;
        session.release_until = session.next_number;
    }
    send_release(session, true, needs_confirmation);
}

// Once a client sees the transaction end, it may lock the same rows with NOWAIT on any node. So a release that matters
// to others must be confirmed first.
void GatewayLocks::send_release(GatewaySession& session, bool transaction_ended,
                                bool needs_confirmation) {
    const Leadership leader = client_.current();
    const RequestHead head = client_.head(leader);
    Release release;
    {
        std::lock_guard lock(session.mutex);
        if (leader.leader == 0 || session.term != leader.term) return;  // maintain() does it
        release = {session.counts(), session.release_until, transaction_ended};
    }
    if (!needs_confirmation || client_.leads(leader))
        return client_.send(leader, encode_request(ReleaseRequest{head, release}));
    CancelToken never;
    Result<Reply> reply = client_.call(leader, encode_request(SettleRequest{head, {release}, {}}),
                                       Deadline::after(client_.timeouts().release), never);
    if (!reply.ok() || reply->verdict != Verdict::kDone) return;
    Result<SettleAnswer> answer = reply->as<SettleAnswer>();
    if (answer.ok() && answer->busy.empty()) settled(session, release, leader);
}

}  // namespace aerolith
