// Deadlock detection across the system group and the commit groups.
#include "txn/gateway/commit_groups.h"
#include "txn/system_leader/leader_term_reply.h"

namespace aerolith {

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
