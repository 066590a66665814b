#include "txn/gateway/commit_groups.h"

#include "runtime/random.h"
#include "txn/gateway/group_locks.h"

namespace aerolith {

Result<OracleTime> CommitGroupsHost::now(CancelToken& cancel) const {
    if (byzantine) {
        const Timestamp newest = TRY(snapshot(cancel));
        return OracleTime{newest, newest};
    }
    const SnapshotBatcher::Answer answer = TRY(locks.renew_catalog_lease(cancel));
    return OracleTime{answer.timestamp, answer.system};
}

Status commit_in_system_group(const CommitGroupsHost& host, LockOwner& owner,
                              WriteTransactionBuilder writes, CancelToken& cancel) {
    CommitRequest request;
    request.entry = writes.take();
    request.cancel = &cancel;
    CommitConditions none;
    if (host.byzantine) request.conditions = &none;
    return host.system_commits().commit(owner, std::move(request));
}

CommitGroups::CommitGroups(CommitGroupsHost host, PeerHandler& own, FindLeader find_leader)
    : host_(std::move(host)),
      find_leader_(std::move(find_leader)),
      client_(host_.find, host_.network, own, host_.system),
      rows_(*this, host_.byzantine ? &member_reads_ : nullptr),
      next_number_(host_.runtime.random.next()) {
    host_.store.expect_unordered_commits();
    host_.locks.set_groups(*this);
}

// After a pause, the oracle's time jumps, and the groups need a moment to follow.
std::chrono::microseconds CommitGroups::resolved_lag() {
    const std::int64_t resolved = rows_.resolved().wall_micros();
    const std::int64_t lag =
        host_.system.visible().wall_micros() - std::max(resolved, all_resolved_at_.load());
    return std::chrono::microseconds(resolved == 0 ? 0 : std::max<std::int64_t>(lag, 0));
}

void CommitGroups::update_resolved_lag() {
    if (const Timestamp newest = host_.system.visible(); rows_.resolved() >= newest)
        all_resolved_at_ = host_.runtime.clock.wall_micros();
}

Status CommitGroups::await_moves(std::span<const ShardStart> starts, CancelToken& cancel) {
    // After a later commit, this node has the new shard map.
    SystemLockOwner owner(host_.locks);
    (void)commit_in_system_group(host_, owner, WriteTransactionBuilder({}), cancel);
    const auto has_arrived = [&](const ShardStart& start) {
        return routes_.group_of(start.key) == host_.map.shard_of(start.key).group;
    };
    const Deadline deadline = Deadline::after(4 * kGroupWaitSlice);
    while (!deadline.passed() && !std::ranges::all_of(starts, has_arrived))
        if (!routes_.reroute(deadline, cancel).ok()) break;
    return cancel.check();
}

GlobalTransactionId CommitGroups::begin_transaction(GroupLocks& locks) {
    const std::lock_guard lock(mutex_);
    running_.emplace(++next_number_, &locks);
    return {host_.system.self(), next_number_};
}

void CommitGroups::end_transaction(GlobalTransactionId id) {
    const std::lock_guard lock(mutex_);
    DEBUG_ASSERT(running_.contains(id.number));
    running_.erase(id.number);
}

Result<ListRunningTransactions::Answer> CommitGroups::running_at(RaftNode gateway,
                                                                 CancelToken& cancel) {
    auto replies = client_.call_nodes(
        {{gateway, encode_fields(ListRunningTransactions::kKind, kSystemGroup)}}, cancel);
    return decode_fields<ListRunningTransactions::Answer>(TRY(std::move(replies.front())));
}

ListKeyLocks::Answer CommitGroups::list_locks(bool only_waiting, CancelToken& cancel) {
    std::map<GroupId, ListKeyLocks> requests;
    for (const GroupId group : host_.layout.groups()) requests[group] = {only_waiting};
    ListKeyLocks::Answer lines;
    for (auto& [group, answer] : client_.call_all(requests, cancel))
        if (answer.ok()) std::ranges::move(*answer, std::back_inserter(lines));
    return lines;
}

std::size_t CommitGroups::count_running() {
    const std::lock_guard lock(mutex_);
    return running_.size();
}

ListRunningTransactions::Answer CommitGroups::running() {
    ListRunningTransactions::Answer numbers;
    const std::lock_guard lock(mutex_);
    for (const auto& [number, locks] : running_) numbers.insert(numbers.end(), number);
    return numbers;
}

std::string CommitGroups::report_locks(GroupId group) {
    ReportLocks::Answer claims;
    LockBudget budget;
    const std::lock_guard lock(mutex_);
    for (const auto& [number, locks] : running_)
        if (auto claim = locks->report(group, budget)) claims.push_back(std::move(*claim));
    return encode_fields(claims);
}

Result<std::string> CommitGroups::return_lease(GroupId group, std::string_view fields) {
    const auto request = TRY(decode_fields<RecallLease>(fields));
    const std::lock_guard lock(mutex_);
    const auto found = running_.find(request.transaction.number);
    return encode_fields(found == running_.end() ? LeasedKeyLocks()
                                                 : found->second->recall(group, request.lease));
}

}  // namespace aerolith
