// Advisory locks, which may outlive the transaction, and lock listings, both through requests to the leader.
#include <set>

#include "runtime/statement_cancel.h"
#include "txn/gateway/commit_groups.h"
#include "txn/gateway/gateway_locks.h"
#include "txn/protocol/leader_errors.h"

namespace aerolith {

Result<LockOutcome> GatewayLocks::acquire_advisory(LockOwner& owner, const LockTag& tag,
                                                   std::uint8_t mode, LockDuration duration,
                                                   WaitPolicy policy, CancelToken& cancel) {
    GatewaySession& session = session_of(owner);
    {
        std::lock_guard lock(session.mutex);
        if (session.lost) return locks_lost_error();
        if (duration == LockDuration::kSession) {
            if (const std::uint64_t count = owner.advisory_.session_count(tag, mode); count > 0) {
                owner.advisory_.set_session_count(tag, mode, count + 1);
                return LockOutcome::kAcquired;
            }
        } else if (session.covers(tag, mode)) {
            return LockOutcome::kAcquired;
        }
    }
    const AcquireKind kind =
        duration == LockDuration::kSession ? AcquireKind::kSessionAdvisory : AcquireKind::kAdvisory;
    return acquire_as(owner, kind, tag, mode, policy, cancel);
}

bool GatewayLocks::release_advisory(LockOwner& owner, const LockTag& tag, std::uint8_t mode) {
    GatewaySession& session = session_of(owner);
    const std::uint64_t count = owner.advisory_.session_count(tag, mode);
    if (count == 0) return false;
    if (count > 1) {
        std::lock_guard lock(session.mutex);
        owner.advisory_.set_session_count(tag, mode, count - 1);
        return true;
    }
    Status asked = ask(
        session, statement_cancel_token(),
        [&](const RequestHead& head, const SessionHead& of_session, std::uint64_t) {
            return encode_request(ReleaseAdvisoryRequest{head, of_session, LockName(tag, mode)});
        },
        [&](const Reply&, std::uint64_t) -> Status {
            owner.advisory_.set_session_count(tag, mode, 0);
            return {};
        });
    return asked.ok();
}

void GatewayLocks::release_all_advisory(LockOwner& owner) {
    for (const auto& [tag, mode] : owner.advisory_.session_locks()) {
        {
            std::lock_guard lock(session_of(owner).mutex);
            owner.advisory_.set_session_count(tag, mode, 1);
        }
        if (!release_advisory(owner, tag, mode)) return;
    }
}

std::vector<LockManager::Listed> GatewayLocks::list() {
    Result<Reply> reply = client_.ask(ListLocksRequest{}, statement_cancel_token());
    std::vector<Listed> result;
    if (groups_) {
        for (const ListKeyLocks::Line& line : groups()->list_locks(false, statement_cancel_token()))
            result.push_back({row_tag(line.lock.key), static_cast<std::uint8_t>(line.lock.mode),
                              line.blockers.empty(), false, line.process_id, line.transaction_id});
    }
    if (!reply.ok()) return result;
    Result<ListLocksAnswer> answer = reply->as<ListLocksAnswer>();
    if (!answer.ok()) return result;
    for (const ListLocksAnswer::Line& line : answer->lines) {
        if (!line.lock.valid()) continue;
        result.push_back({line.lock.tag(), line.lock.mode, line.granted, line.fast_path,
                          line.process_id, line.transaction_id});
    }
    return result;
}

std::vector<std::int32_t> GatewayLocks::blockers(std::int32_t process_id) {
    if (groups_) {
        for (const ListKeyLocks::Line& line :
             groups()->list_locks(true, statement_cancel_token())) {
            if (line.process_id != process_id) continue;
            const std::set<std::int32_t> distinct(line.blockers.begin(), line.blockers.end());
            return {distinct.begin(), distinct.end()};
        }
    }
    Result<Reply> reply = client_.ask(BlockersRequest{{}, process_id}, statement_cancel_token());
    if (!reply.ok()) return {};
    Result<BlockersAnswer> answer = reply->as<BlockersAnswer>();
    return answer.ok() ? std::move(answer->process_ids) : std::vector<std::int32_t>();
}

}  // namespace aerolith
