// How a group's new leader gets the row locks: from its predecessor, or else from the gateways.
#include "txn/group_leader/lock_inheritance.h"

#include "cluster/replica/pending_proposal.h"
#include "txn/group_leader/group_leader.h"
#include "txn/protocol/leader_errors.h"

namespace aerolith {

Result<std::optional<LeaderIdentity>> GroupLeader::predecessor() {
    DEBUG_ASSERT(first_index_ != 0);
    const auto last = TRY(read_record<LeaderIdentity>(kLeaderRecord));
    if (last && last->first_index > first_index_) return no_leader_error();
    return last;
}

static std::string revocation_record(RaftNode gateway) {
    return GroupLeader::kRevocationRecord + encode_fields(gateway);
}

Status GroupLeader::log_identity(const std::set<RaftNode>& revoked, Timestamp now,
                                 CancelToken& cancel) {
    DEBUG_ASSERT(first_index_ != 0);
    GroupCommit entry;
    for (const RaftNode gateway : revoked)
        entry.records.push_back({revocation_record(gateway), encode_fields(now)});
    entry.records.push_back(
        {kLeaderRecord, encode_fields(LeaderIdentity{replica_->self(), first_index_})});
    PendingProposal proposal(*replica_, encode_entry(entry), {.term = term_});
    return proposal.await_or_fail(cancel, [this] { return is_current(); });
}

// No grant is acknowledged after end(), so the answer has every lock that a transaction relies on.
Result<InheritLocks::Answer> GroupLeader::serve(const InheritLocks& request, CancelToken&) {
    if (request.first_index != first_index_) return no_leader_error();
    // The sender may be no successor. A true one then collects the locks from the gateways.
    if (replica_->replication() == ReplicationMode::kByzantine && is_current())
        return no_leader_error();
    end();
    const Lock lock(mutex_);
    InheritLocks::Answer answer;
    LockBudget budget;
    for (const auto& [id, each] : locks_.holders()) {
        if (id.node == PreparedHolds::kNoGateway) continue;
        InheritLocks::Holder holder{id,         each.process_id, each.transaction_id, each.request,
                                    each.token, each.has_waited, each.awaited,        each.spilled};
        budget.add(holder, each.locks, each.bytes);
        holder.lease = locks_.leases().of(id);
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
    // Only a faulty predecessor lists a holder without a gateway, whose locks nothing would release.
    auto of_gateways = holders | std::views::filter([](const InheritLocks::Holder& each) {
                           return each.id.node != PreparedHolds::kNoGateway;
                       });
    for (const InheritLocks::Holder& each : of_gateways) {
        if (each.commit) {
            const auto vote = TRY(read_record<GroupVote>(kVoteRecord + each.commit->name()));
            if (vote && vote->kind != GroupVote::Kind::kMoved) continue;
        }
        KeyLockTable::Holder& holder = locks_.holder(each.id);
        holder.process_id = each.process_id;
        holder.transaction_id = each.transaction_id;
        holder.request = holder.last_lease = each.request;
        holder.token = each.token;
        holder.has_waited = each.has_waited;
        // A prepared commit has its locks from the log.
        if (!holder.is_committing && holder.count() == 0)
            locks_.restore(holder, each.spilled, each.locks);
        if (each.lease.number != 0 && !holder.is_committing && !is_checked_)
            locks_.leases().add(each.id, each.lease);
    }
    for (const InheritLocks::Holder& each : of_gateways) {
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

// The record precedes the release, and the transaction gets no lock in between.
void GroupLeader::revoke_locks(GlobalTransactionId id) {
    if (!guards(GroupGuard::kLoggedRevocation)) return drop_locks(id);
    const Lock lock(mutex_);
    if (pending_.contains(id) || !revoking_.insert(id).second) return;
    GroupCommit entry;
    entry.records.push_back({revocation_record(id.node), encode_fields(newest_.timestamp)});
    propose(entry, [this, id] {
        revoking_.erase(id);
        remove_holder(id);
    });
}

// A leader releases the locks of a running transaction only after it has logged a revocation or a final vote.
Result<bool> GroupLeader::is_intact(RaftNode gateway, const ReportLocks::Claim& claim) {
    const Lock lock(mutex_);
    for (const std::string& name : {std::string(kRevocationRecord), revocation_record(gateway)})
        if (TRY(read_record<Timestamp>(name)).value_or(Timestamp()) >= claim.since) return false;
    for (const CommitId& attempt : claim.attempts) {
        const auto vote = TRY(read_record<GroupVote>(kVoteRecord + attempt.name()));
        if (vote && vote->kind != GroupVote::Kind::kMoved) return false;
    }
    // Only a Byzantine gateway fails these checks.
    const auto is_valid = [&](const KeyLock& each) { return ownership_.owned.contains(each.key); };
    return claim.holder.id.node == gateway && !claim.holder.awaited &&
           std::ranges::all_of(claim.holder.locks, is_valid);
}

// A successor logs its identity after it has inherited the locks.
bool GroupLeader::awaits_inheritance() {
    const RaftNode successor = replica_->leadership().leader;
    if (successor == 0 || successor == replica_->self()) return false;
    const auto last = read_record<LeaderIdentity>(kLeaderRecord);
    const Lock lock(mutex_);
    return last.ok() && *last && (*last)->first_index == first_index_ && !locks_.holders().empty();
}

}  // namespace aerolith
