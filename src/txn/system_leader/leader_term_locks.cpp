// The leader's handlers for lock requests.
#include <algorithm>

#include "common/fast_paths.h"
#include "runtime/timeout_scale.h"
#include "txn/gateway/commit_groups.h"
#include "txn/protocol/injected_lies.h"
#include "txn/protocol/leader_errors.h"
#include "txn/system_leader/leader_term.h"

namespace aerolith {

/// Returns the requested lock, unless a failpoint makes the leader record row and advisory locks in a weak mode.
static LockName lock_to_record(const LeaderComponents& parts, LockName lock) {
    if (!parts.byzantine || !tells_lie(*parts.byzantine, lies::kGrantRowLocks)) return lock;
    if (lock.lock_class == LockClass::kRow)
        lock.mode = static_cast<std::uint8_t>(RowLockMode::kKeyShare);
    if (lock.lock_class == LockClass::kAdvisory)
        lock.mode = static_cast<std::uint8_t>(RelationLockMode::kAccessShare);
    return lock;
}

std::string LeaderTerm::for_session(
    RaftNode from, const SessionHead& head, const std::function<std::string(LeaderSession&)>& work,
    const std::function<std::optional<std::string>(LeaderSession&)>& known) {
    for (;;) {
        LeaderSessionPtr session = sessions_.find_or_create(from, head);
        std::lock_guard busy(session->busy);
        if (session->gone) continue;
        // A request from a broken connection can run after its retry. Its outdated lock state would drop the session
        // without a log entry, so that the node could register the same locks with the next leader.
        if (ended_.load() || head.sequence < session->last_sequence) return stale();
        session->last_sequence = head.sequence;
        if (auto answer = known ? known(*session) : std::nullopt) return std::move(*answer);
        if (session->is_expired) {
            sessions_.drop(from, *session);
            continue;
        }
        if (!sessions_.bring_up_to_date(from, *session, head))
            return encode_reply(Verdict::kLost, parts_.replica.visible());
        return work(*session);
    }
}

Timestamp LeaderTerm::snapshot_of_groups(CancelToken& cancel) {
    if (!uses_commit_groups() || parts_.byzantine) return {};
    const Result<OracleTime> time = issue_timestamps(1, cancel);
    return time.ok() ? time->timestamp : Timestamp();
}

std::string LeaderTerm::take(RaftNode from, const AcquireRequest& request, CancelToken& cancel) {
    const bool advisory = request.lock.lock_class == LockClass::kAdvisory;
    const bool relation = request.lock.lock_class == LockClass::kRelation;
    if (!request.lock.valid() ||
        request.policy > (relation ? WaitPolicy::kOutwait : WaitPolicy::kNoWait) ||
        request.kind > AcquireKind::kSessionAdvisory ||
        advisory != (request.kind != AcquireKind::kPlain))
        return failure(FieldReader::corrupt());
    return for_session(from, request.session, [&](LeaderSession& session) {
        const LockName lock = lock_to_record(parts_, request.lock);
        const bool of_session = request.kind == AcquireKind::kSessionAdvisory;
        if (Status bounded = locks_.bound_memory(session.owner, &cancel); !bounded.ok())
            return failure(bounded.error());
        Result<LockOutcome> outcome =
            advisory ? locks_.acquire_advisory(
                           session.owner, lock.tag(), lock.mode,
                           of_session ? LockDuration::kSession : LockDuration::kTransaction,
                           request.policy, cancel)
                     : table_leases_.acquire(session.owner, lock, request.policy, cancel);
        if (!outcome.ok()) return failure(outcome.error());
        if (*outcome != LockOutcome::kNotAvailable) {
            if (of_session) {
                ++session.session_held;
                session.last_advisory_change = {lock, request.number};
            } else {
                session.record_acquisition(request.number);
            }
        }
        return done(AcquireAnswer{*outcome, snapshot_of_groups(cancel)});
    });
}

std::string LeaderTerm::take(RaftNode from, const AcquireRowsRequest& request,
                             CancelToken& cancel) {
    auto is_row = [](const LockName& lock) {
        return lock.valid() && lock.lock_class == LockClass::kRow;
    };
    if (!std::ranges::all_of(request.locks, is_row)) return failure(FieldReader::corrupt());
    return for_session(from, request.session, [&](LeaderSession& session) {
        if (Status bounded = locks_.bound_memory(session.owner, &cancel); !bounded.ok())
            return failure(bounded.error());
        AcquireRowsAnswer answer;
        for (const LockName& row : request.locks) {
            Result<LockOutcome> outcome =
                locks_.acquire(session.owner, row.tag(), lock_to_record(parts_, row).mode,
                               WaitPolicy::kNoWait, cancel);
            if (!outcome.ok() || *outcome == LockOutcome::kNotAvailable) break;
            session.record_acquisition(request.number + answer.locked++);
        }
        return done(answer);
    });
}

std::string LeaderTerm::take(RaftNode from, const AcquireAllRequest& request, CancelToken& cancel) {
    auto is_allowed = [this](const LockName& lock) {
        return lock.valid() && (lock.lock_class == LockClass::kRelation ||
                                (lock.lock_class == LockClass::kRow && parts_.byzantine));
    };
    if (!std::ranges::all_of(request.locks, is_allowed)) return failure(FieldReader::corrupt());
    return for_session(from, request.session, [&](LeaderSession& session) {
        const std::size_t before = session.owner.position();
        std::uint64_t number = request.number;
        for (const LockName& lock : request.locks) {
            const Result<LockOutcome> outcome =
                table_leases_.acquire(session.owner, lock, WaitPolicy::kBlock, cancel);
            if (!outcome.ok()) {
                locks_.release_after(session.owner, before);
                session.acquired.truncate(before);
                return failure(outcome.error());
            }
            session.record_acquisition(number++);
        }
        // Read the timestamp first, so that the lease check proves that no later commit existed at that time.
        const Timestamp newest = parts_.replica.visible();
        AcquireAllAnswer answer{parts_.source.holds_lease(term_) ? newest : Timestamp()};
        const bool are_tables =
            std::ranges::count(request.locks, LockClass::kRow, &LockName::lock_class) == 0;
        if ((!parts_.byzantine || (uses_commit_groups() && are_tables)) &&
            from != parts_.source.self() && is_enabled(FastPath::kLockLease))
            answer.table_lease = table_leases_.try_grant(from, request.locks);
        if (const Timestamp issued = snapshot_of_groups(cancel);
            issued != Timestamp() &&
            (answer.table_lease == 0 || table_leases_.lease_of(from) == answer.table_lease))
            answer = {issued, answer.table_lease, true};
        return done(answer);
    });
}

std::string LeaderTerm::take(RaftNode from, const ReleaseAdvisoryRequest& request, CancelToken&) {
    if (!request.lock.valid()) return failure(FieldReader::corrupt());
    const auto answer_retry = [&](LeaderSession& session) -> std::optional<std::string> {
        const auto& change = session.last_advisory_change;
        if (change && change->granted_by == 0 && change->lock == request.lock &&
            session.session_held + 1 == request.session.session_held)
            return done();
        return std::nullopt;
    };
    auto release_lock = [&](LeaderSession& session) {
        if (locks_.release_advisory(session.owner, request.lock.tag(), request.lock.mode))
            --session.session_held;
        session.last_advisory_change = {request.lock, 0};
        return done();
    };
    return for_session(from, request.session, release_lock, answer_retry);
}

// A busy session can be skipped, because its running request carries the same release. Sessions of older terms no
// longer exist.
void LeaderTerm::release(RaftNode from, const ReleaseRequest& request) {
    if (ended_.load() || !is_registered(from, request.head.incarnation)) return;
    LeaderSessionPtr session = sessions_.find(from, request.release.session.id);
    if (!session || !session->busy.try_lock()) return;
    std::lock_guard busy(session->busy, std::adopt_lock);
    if (!session->gone && !session->is_expired) sessions_.release(from, *session, request.release);
}

std::string LeaderTerm::take(RaftNode from, const SettleRequest& request, CancelToken&) {
    SettleAnswer answer;
    auto for_idle = [&](std::uint64_t id, auto work) {
        LeaderSessionPtr session = sessions_.find(from, id);
        if (!session) return;
        if (!session->busy.try_lock()) {
            answer.busy.push_back(id);
            return;
        }
        std::lock_guard busy(session->busy, std::adopt_lock);
        if (!session->gone) work(*session);
    };
    bool has_all_tables = true;
    for (const Release& release : request.releases) {
        // An expired session would take the locks of a newer lease with it.
        if (const LeaderSessionPtr old = sessions_.find(from, release.session.id);
            old && old->is_expired)
            for_idle(old->id, [&](LeaderSession& session) { sessions_.drop(from, session); });
        const LeasedTableLocks& tables = release.session.tables;
        const LeaderSessionPtr holder =
            tables.locks.empty() ? nullptr : sessions_.find_or_create(from, release.session);
        for_idle(release.session.id,
                 [&](LeaderSession& session) { sessions_.release(from, session, release); });
        // A busy session may have reported the same locks with its running request.
        if (holder && holder->tables_through.load() < tables.through) has_all_tables = false;
    }
    answer.is_lease_returned = request.table_lease != 0 && has_all_tables;
    if (answer.is_lease_returned) table_leases_.end(from, request.table_lease);
    for (std::uint64_t id : request.ended) {
        for_idle(id, [&](LeaderSession& session) { sessions_.drop(from, session); });
    }
    return done(answer);
}

std::string LeaderTerm::take(RaftNode, const ListLocksRequest&, CancelToken& cancel) {
    // The list is most needed when a node hangs, so it omits the leased locks of such a node.
    constexpr std::chrono::milliseconds kRecallTimeout{500};
    table_leases_.recall_all(Deadline::after(kRecallTimeout * failure_timeout_scale), cancel);
    ListLocksAnswer answer;
    for (const LockManager::Listed& lock : locks_.list()) {
        answer.lines.push_back({LockName(lock.tag, lock.mode), lock.granted, lock.fast_path,
                                lock.process_id, lock.transaction_id});
    }
    return done(answer);
}

std::string LeaderTerm::take(RaftNode, const BlockersRequest& request, CancelToken&) {
    return done(BlockersAnswer{locks_.blockers(request.process_id)});
}

// Deadlock detection across the system group and the commit groups.
void LeaderTerm::watch_group_waits() {
    locks_.set_remote_waits([this](CancelToken& cancel) {
        RemoteWaits waits;
        if (!parts_.rows) return waits;
        CommitGroups* groups = parts_.rows->groups;
        if (!groups) return waits;
        for (ListKeyLocks::Line& line : groups->list_locks(true, cancel))
            waits.push_back({line.process_id, line.transaction_id, std::move(line.blockers)});
        return waits;
    });
}

std::string LeaderTerm::take(RaftNode, const CheckDeadlockRequest& request, CancelToken& cancel) {
    const Result<bool> has_cycle =
        locks_.check_remote_wait(request.process_id, request.may_abort, cancel);
    return has_cycle.ok() ? done(*has_cycle) : failure(has_cycle.error());
}

}  // namespace aerolith
