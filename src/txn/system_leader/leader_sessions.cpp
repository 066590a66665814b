#include "txn/system_leader/leader_sessions.h"
#include "common/assert.h"

#include <algorithm>

namespace aerolith {

LeaderSessions::~LeaderSessions() {
    for (auto& [name, session] : sessions_) {
        release_xid(*session, {});
        end_transaction(*session);
        locks_.detach(session->owner);
    }
}

LeaderSessionPtr LeaderSessions::find(RaftNode node, std::uint64_t id) {
    std::lock_guard lock(mutex_);
    auto found = sessions_.find({node, id});
    return found == sessions_.end() ? nullptr : found->second;
}

LeaderSessionPtr LeaderSessions::find_or_create(RaftNode node, const SessionHead& head) {
    std::lock_guard lock(mutex_);
    LeaderSessionPtr& session = sessions_[{node, head.id}];
    if (!session) {
        session = std::make_shared<LeaderSession>(head.id, head.process_id);
        locks_.attach(session->owner);
    }
    return session;
}

std::vector<LeaderSessionPtr> LeaderSessions::of_node(RaftNode node) {
    std::lock_guard lock(mutex_);
    std::vector<LeaderSessionPtr> result;
    for (auto& [name, session] : sessions_) {
        if (name.first == node) result.push_back(session);
    }
    return result;
}

std::set<RaftNode> LeaderSessions::nodes() {
    std::lock_guard lock(mutex_);
    std::set<RaftNode> nodes;
    for (const auto& [name, session] : sessions_) nodes.insert(name.first);
    return nodes;
}

void LeaderSessions::revoke_unreceived_grant(LeaderSession& session, const SessionHead& head,
                                             std::uint64_t until) {
    auto& change = session.last_advisory_change;
    if (!change || head.release_from == 0 || change->granted_by < head.release_from ||
        change->granted_by >= until || session.session_held != head.session_held + 1)
        return;
    if (locks_.release_advisory(session.owner, change->lock.tag(), change->lock.mode))
        --session.session_held;
    change.reset();
}

void LeaderSessions::apply_release(LeaderSession& session, const SessionHead& head,
                                   std::uint64_t until) {
    if (head.release_from == 0) return;
    std::uint64_t from = head.release_from;
    // The message that reported such a lock also released everything that had to be released before it.
    for (const LeasedTableLocks::Lock& lock : head.tables.locks)
        if (lock.number <= session.tables_through) from = std::max(from, lock.number + 1);
    release(session, from, until);
}

void LeaderSessions::install_leased_tables(RaftNode node, LeaderSession& session,
                                           const LeasedTableLocks& tables) {
    if (tables.through <= session.tables_through) return;
    CancelToken never;
    for (const auto& [number, lease, table] : tables.locks) {
        if (number <= session.tables_through) continue;
        if (lease == 0 || !table.valid() || table.lock_class != LockClass::kRelation ||
            !(lock_bit(table.mode) & kWeakModes) ||
            (!session.acquired.empty() && number <= session.acquired.back()))
            continue;
        const Result<LockOutcome> outcome =
            locks_.acquire(session.owner, table.tag(), table.mode, WaitPolicy::kNoWait, never);
        // The lease is checked last, which proves that no strong lock has come and gone.
        if (outcome.ok() && *outcome != LockOutcome::kNotAvailable &&
            table_leases_.lease_of(node) == lease)
            session.record_acquisition(number);
        else
            locks_.release_after(session.owner, session.acquired.size());
    }
    session.tables_through = tables.through;
}

void LeaderSessions::release_xid(LeaderSession& session, const SessionXids& reported) {
    if (session.xid == 0 || session.xid == reported.own) return;
    xids_.release(session.owner, session.xid == reported.committed);
    session.xid = 0;
}

bool LeaderSessions::bring_up_to_date(RaftNode node, LeaderSession& session,
                                      const SessionHead& head) {
    DEBUG_ASSERT(session.busy.is_locked());
    revoke_unreceived_grant(session, head, UINT64_MAX);
    apply_release(session, head, UINT64_MAX);
    install_leased_tables(node, session, head.tables);
    const SessionXids xids = head.xids.value_or(SessionXids());
    release_xid(session, xids);
    if (session.acquired.size() != head.held || session.session_held != head.session_held ||
        session.xid != xids.own) {
        drop(node, session);
        return false;
    }
    session.owner.database = head.database;
    session.owner.lock_timeout = std::chrono::milliseconds(head.lock_timeout);
    session.owner.deadlock_timeout = std::chrono::milliseconds(head.deadlock_timeout);
    session.owner.set_transaction_id(head.transaction_id);
    return true;
}

void LeaderSessions::release(LeaderSession& session, std::uint64_t from, std::uint64_t until) {
    DEBUG_ASSERT(session.busy.is_locked());
    AcquisitionNumbers& acquired = session.acquired;
    if (acquired.empty() || acquired.back() >= until) return;
    const std::uint64_t first = acquired.lower_bound(from);
    if (first == acquired.size()) return;
    locks_.release_after(session.owner, first);
    acquired.truncate(first);
}

void LeaderSessions::release(RaftNode node, LeaderSession& session, const Release& release) {
    DEBUG_ASSERT(session.busy.is_locked());
    revoke_unreceived_grant(session, release.session, release.until);
    if (session.xid_number < release.until)
        release_xid(session, release.session.xids.value_or(SessionXids()));
    apply_release(session, release.session, release.until);
    if (release.transaction_ended && session.acquired.empty() &&
        session.transaction_number < release.until)
        end_transaction(session);
    install_leased_tables(node, session, release.session.tables);
}

void LeaderSessions::end_transaction(LeaderSession& session) {
    session.acquired.truncate(0);
    locks_.release_after(session.owner, 0);
    session.owner.set_transaction_id(0);
    end_serializable(session);
    discard_parts(session);
}

bool LeaderSessions::begin_staging(LeaderSession& session, GlobalTransactionId id) {
    if (session.staging == id) return true;
    discard_parts(session);
    std::lock_guard lock(mutex_);
    if (!staging_.insert(id).second) return false;
    session.staging = id;
    return true;
}

// An entry that commits the parts precedes this one in the log. If this one fails, the next leader erases them.
void LeaderSessions::discard_parts(LeaderSession& session) {
    if (session.staging == GlobalTransactionId()) return;
    if (const GroupCommit entry = session.staged.erase(session.staging); !entry.records.empty())
        replica_.propose(encode_entry(entry), {}, [](const Status&) {});
    std::lock_guard lock(mutex_);
    staging_.erase(std::exchange(session.staging, {}));
}

void LeaderSessions::end_serializable(LeaderSession& session) {
    session.ssi.reset();
    if (session.serializable) commits_.end_serializable(*session.serializable);
    session.serializable.reset();
}

void LeaderSessions::drop(RaftNode node, LeaderSession& session) {
    DEBUG_ASSERT(session.busy.is_locked());
    if (session.gone) return;
    session.gone = true;
    release_xid(session, {});
    end_transaction(session);
    locks_.detach(session.owner);
    std::lock_guard lock(mutex_);
    sessions_.erase({node, session.id});
}

}  // namespace aerolith
