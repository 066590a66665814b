#include "txn/gateway/gateway_xids.h"

#include "runtime/statement_cancel.h"
#include "txn/protocol/xid_messages.h"

namespace aerolith {

Result<Xid> GatewayXids::allocate(const LockOwner& owner) {
    GatewaySession& session = GatewayLocks::session_of(owner);
    Xid id = 0;
    Status asked = locks_.ask(
        session, statement_cancel_token(),
        [](const RequestHead& head, const SessionHead& of_session, std::uint64_t number) {
            return encode_request(AllocateXidRequest{head, of_session, number});
        },
        [&](const Reply& reply, std::uint64_t) -> Status {
            id = TRY(reply.as<AllocateXidAnswer>()).id;
            session.xids.own = id;
            return {};
        });
    if (asked.ok()) return id;
    if (id != 0) release(owner, false);
    return asked.take_error();
}

void GatewayXids::adopt(const LockOwner& owner, Xid prepared, bool commits) {
    GatewaySession& session = GatewayLocks::session_of(owner);
    const std::lock_guard lock(session.mutex);
    session.xids.prepared = prepared;
    session.xids.commits_prepared = commits;
}

void GatewayXids::release(const LockOwner& owner, bool committed) {
    GatewaySession& session = GatewayLocks::session_of(owner);
    {
        const std::lock_guard lock(session.mutex);
        session.xids.prepared = 0;
        const Xid id = std::exchange(session.xids.own, 0);
        if (id == 0) return;
        session.xids.committed = committed ? id : 0;
        // Losing the ID after the locks were released must not fail the next transaction.
        if (session.holds_nothing()) session.lost = false;
        // This release covers no lock, but is resent until the leader confirms it.
        session.release_unacknowledged(session.next_number++);
    }
    locks_.send_release(session, false, true);
}

Result<XidSource::IdSnapshot> GatewayXids::snapshot(const LockOwner& owner, Timestamp at,
                                                    std::int64_t wall_micros) {
    GatewaySession& session = GatewayLocks::session_of(owner);
    const Reply reply = TRY(client_.ask(statement_cancel_token(), [&](const Leadership& leader) {
        const std::lock_guard lock(session.mutex);
        return encode_request(
            XidSnapshotRequest{client_.head(leader), session.xids.own, at, wall_micros});
    }));
    return reply.as<IdSnapshot>();
}

Result<XidSource::State> GatewayXids::state(Xid id) {
    const Reply reply = TRY(client_.ask(XidStateRequest{{}, id}, statement_cancel_token()));
    // The next query of a function may take a local snapshot, which must include a commit that is reported here.
    const auto answer = TRY(reply.as<XidStateAnswer>());
    TRY(client_.reach({answer.at, reply.visible}, statement_cancel_token()));
    return answer.state;
}

}  // namespace aerolith
