// Grants row locks on this node, under a lease from the leader.
#include "common/fast_paths.h"
#include "common/mutex_held.h"
#include "txn/leader/gateway_locks.h"

namespace aerolith {
namespace {

/// Returns whether all rows are locked afterwards. REQUIRES: session.mutex is held.
bool grant_leased_rows(GatewaySession& session, std::span<const LockManager::Wanted>& rows) {
    DEBUG_ASSERT(is_held(session.mutex));
    for (; !rows.empty() && !session.lost; rows = rows.subspan(1)) {
        const auto& [tag, mode] = rows.front();
        if (session.covers(tag, mode)) continue;
        if (!session.lease.try_grant(LockName(tag, mode), session.next_number)) break;
        session.record(tag, mode, session.next_number++);
        count_hit(FastPath::kLockLease);
    }
    return rows.empty();
}

}  // namespace

Result<bool> GatewayLocks::lock_under_lease(GatewaySession& session, std::span<const Wanted> rows,
                                            CancelToken& cancel) {
    if (rows.size() > kMaxLeasedBatch || !is_enabled(FastPath::kLockLease)) return false;
    {
        const std::lock_guard lock(session.mutex);
        if (grant_leased_rows(session, rows)) return true;
        // A leader that has dropped the session is detected by the count of the earlier locks, so there must be some.
        if (session.numbers.empty() ||
            !session.lease.count_call(rows.front().tag.high, calls_before_lease_))
            return false;
    }
    if (client_.is_byzantine() || !client_.has_remote_leader()) return false;
    LeaseAnswer answer;
    Status asked = ask(
        session, cancel,
        [&](const RequestHead& head, const SessionHead& of_session, std::uint64_t number) {
            return encode_request(
                LeaseRequest{head, of_session, number, session.lease.request(number)});
        },
        [&](const Reply& reply, std::uint64_t) -> Status {
            answer = TRY(reply.as<LeaseAnswer>());
            return {};
        });
    const std::lock_guard lock(session.mutex);
    if (!asked.ok()) {
        session.lease.end();
        return asked.take_error();
    }
    session.lease.activate(std::move(answer.indexes));
    return grant_leased_rows(session, rows);
}

void GatewayLocks::end_leases() {
    for (const GatewaySessionPtr& session : sessions()) {
        const std::lock_guard lock(session->mutex);
        if (session->lease.is_active()) session->lease.end();
    }
}

}  // namespace aerolith
