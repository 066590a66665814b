// How a group's new leader takes over the row locks of a predecessor that is still running.
#include "txn/groups/lock_inheritance.h"

#include "cluster/replica/pending_proposal.h"
#include "txn/groups/commit_groups.h"

namespace aerolith {

Result<std::optional<LeaderIdentity>> GroupLeader::predecessor() {
    DEBUG_ASSERT(first_index_ != 0);
    const auto last = TRY(read_record<LeaderIdentity>(kLeaderRecord));
    if (last && last->first_index > first_index_) return no_leader_error();
    return last;
}

Status GroupLeader::log_identity(CancelToken& cancel) {
    DEBUG_ASSERT(first_index_ != 0);
    GroupCommit entry;
    entry.records.push_back(
        {kLeaderRecord, encode_group_fields(LeaderIdentity{replica_->self(), first_index_})});
    PendingProposal proposal(*replica_, encode_entry(entry), {.term = term_});
    return proposal.await_or_fail(cancel, [this] { return is_current(); });
}

// No grant is acknowledged after end(), so the answer has every lock that a transaction relies on.
Result<InheritLocks::Answer> GroupLeader::serve(const InheritLocks& request, CancelToken&) {
    constexpr std::size_t kMaxBytes = 16u << 20;
    if (request.first_index != first_index_) return no_leader_error();
    end();
    const Lock lock(mutex_);
    InheritLocks::Answer answer;
    std::size_t bytes = 0;
    for (const auto& [id, each] : locks_.holders()) {
        if (id.node == PreparedHolds::kNoGateway) continue;
        InheritLocks::Holder holder{id,         each.process_id, each.transaction_id, each.request,
                                    each.token, each.has_waited, each.awaited,        each.spilled};
        if (bytes + each.bytes <= kMaxBytes) {
            bytes += each.bytes;
            holder.locks = each.locks;
        } else {
            for (const KeyLock& held : each.locks) holder.spilled.add(held);
        }
        if (const auto own = pending_.find(id); own != pending_.end())
            holder.commit = own->second->id;
        answer.push_back(std::move(holder));
    }
    std::ranges::stable_sort(answer, {}, [&](const InheritLocks::Holder& each) {
        return locks_.holders().at(each.id).arrival;
    });
    return answer;
}

Status GroupLeader::inherit(const InheritLocks::Answer& holders) {
    const Lock lock(mutex_);
    // The first request follows advance(), which raises both timestamps.
    DEBUG_ASSERT(first_index_ != 0 && newest_.timestamp == Timestamp() && issued_ == Timestamp());
    for (const InheritLocks::Holder& each : holders) {
        if (each.commit) {
            const auto vote = TRY(read_record<GroupVote>(kVoteRecord + each.commit->name()));
            if (vote && vote->kind != GroupVote::Kind::kMoved) continue;
        }
        KeyLockTable::Holder& holder = locks_.holder(each.id);
        holder.process_id = each.process_id;
        holder.transaction_id = each.transaction_id;
        holder.request = each.request;
        holder.token = each.token;
        holder.has_waited = each.has_waited;
        // A prepared commit has its locks from the log.
        if (!holder.is_committing) locks_.restore(holder, each.spilled, each.locks);
    }
    for (const InheritLocks::Holder& each : holders) {
        if (!each.awaited || each.commit) continue;
        KeyLockTable::Holder& holder = locks_.holder(each.id);
        if (holder.awaited) continue;  // a Byzantine predecessor can list a holder twice
        if (locks_.conflicts(holder, *each.awaited).empty())
            locks_.grant(holder, *each.awaited);
        else
            locks_.enqueue(holder, *each.awaited);
    }
    return {};
}

// A successor logs its identity after it has inherited the locks.
bool GroupLeader::awaits_inheritance() {
    const RaftNode successor = replica_->leadership().leader;
    if (successor == 0 || successor == replica_->self()) return false;
    const auto last = read_record<LeaderIdentity>(kLeaderRecord);
    const Lock lock(mutex_);
    return last.ok() && *last && (*last)->first_index == first_index_ && !locks_.holders().empty();
}

void CommitGroups::announce_shutdown() {
    for (const RaftNode node : host_.members())
        if (node != host_.system.self())
            host_.network.send(node, PeerService::kGroups,
                               encode_group_fields(GroupMessage::kShuttingDown, kSystemGroup));
}

bool CommitGroups::is_shutting_down(RaftNode node) {
    const std::lock_guard lock(mutex_);
    const auto found = shutting_down_.find(node);
    return found != shutting_down_.end() && !found->second.passed();
}

// The node can still count as connected for a moment.
void CommitGroups::disconnected(RaftNode node) {
    const std::lock_guard lock(mutex_);
    if (const auto found = shutting_down_.find(node); found != shutting_down_.end())
        found->second = earlier(found->second, Deadline::after(kGroupWaitSlice));
}

void CommitGroups::await_lock_inheritance() {
    std::vector<std::shared_ptr<GroupLeader>> all = leaders();
    {
        const std::lock_guard lock(mutex_);
        for (const auto& [group, former] : former_leaders_) all.push_back(former.leader);
    }
    const Deadline deadline = Deadline::after(host_.system.timeouts().answer);
    while (std::ranges::any_of(all, &GroupLeader::awaits_inheritance) && !deadline.passed())
        host_.system.pause();
}

// Without an answer the locks are lost, and their holders have to acquire them again.
Status CommitGroups::inherit_locks(GroupLeader& next) {
    const std::optional<LeaderIdentity> previous = TRY(next.predecessor());
    if (!previous) return {};
    const std::string request =
        encode_group_fields(InheritLocks::kKind, next.group(), InheritLocks{previous->first_index});
    const RaftNode node = previous->node;
    // A predecessor that still sends heartbeats is only slow, and gets longer attempts.
    const LeaderTimeouts& timeouts = host_.system.timeouts();
    for (auto timeout = timeouts.release / 2; timeout <= 2 * timeouts.release; timeout *= 2) {
        const Deadline deadline = Deadline::after(timeout);
        const Result<std::string> reply =
            node == host_.system.self()
                ? called(node, request, stopping_)
                : std::move(
                      host_.network
                          .call_all(PeerService::kGroups, {{node, request}}, deadline, &stopping_)
                          .front());
        if (reply.ok()) return next.inherit(TRY(decode_group_fields<InheritLocks::Answer>(*reply)));
        if (!deadline.passed() || !host_.find(kSystemGroup)->is_in_contact(node)) break;
    }
    return {};
}

Result<std::string> CommitGroups::hand_over_locks(GroupId group, std::string_view fields,
                                                  CancelToken& cancel) {
    const auto request = TRY(decode_group_fields<InheritLocks>(fields));
    std::vector<std::shared_ptr<GroupLeader>> candidates;
    if (auto current = leader(group)) candidates.push_back(std::move(current));
    {
        const std::lock_guard lock(mutex_);
        for (auto [each, end] = former_leaders_.equal_range(group); each != end; ++each)
            candidates.push_back(each->second.leader);
    }
    for (const auto& candidate : candidates)
        if (const auto answer = candidate->serve(request, cancel); answer.ok())
            return encode_group_fields(*answer);
    return no_leader_error();
}

void CommitGroups::expire_former_leaders() {
    const std::lock_guard lock(mutex_);
    std::erase_if(former_leaders_,
                  [](const auto& each) { return each.second.kept_until.passed(); });
}

}  // namespace aerolith
