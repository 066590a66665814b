#include "txn/gateway/group_client.h"

namespace aerolith {

RaftNode GroupClient::leader_of(GroupId group) const {
    const std::shared_ptr<RaftReplica> replica = find_(group);
    return replica ? replica->leadership().leader : 0;
}

std::vector<Result<std::string>> GroupClient::call_nodes(std::vector<PeerNetwork::Request> requests,
                                                         CancelToken& cancel) {
    std::vector<PeerNetwork::Request> remote;
    for (PeerNetwork::Request& request : requests)
        if (request.to != 0 && request.to != system_.self())
            remote.push_back({request.to, std::move(request.body)});
    std::vector<Result<std::string>> received, replies;
    // Requests do not block for long, so a hanging leader is given up early.
    if (!remote.empty())
        received = network_.call_all(
            PeerService::kGroups, std::move(remote),
            Deadline::after(kGroupWaitSlice + system_.timeouts().answer / 4), &cancel);
    auto next = received.begin();
    for (const PeerNetwork::Request& request : requests) {
        if (request.to == 0)
            replies.emplace_back(no_leader_error());
        else if (request.to == system_.self())
            replies.push_back(own_.called(request.to, request.body, cancel));
        else
            replies.push_back(std::move(*next++));
    }
    return replies;
}

void GroupClient::send(GroupId group, const ResolveCommit& outcome) {
    std::string message = encode_fields(ResolveCommit::kKind, group, outcome);
    const RaftNode leader = leader_of(group);
    if (leader == system_.self())
        own_.received(leader, message);
    else if (leader != 0)
        network_.send(leader, PeerService::kGroups, std::move(message));
}

void GroupClient::watch(GroupId group, LeaderWatch::Request& request) {
    if (system_.current().leader == 0) return request.reset();
    if (const std::shared_ptr<RaftReplica> replica = request ? nullptr : find_(group))
        request = replica->leader_watch().begin_request(system_.timeouts().complaint_nanos(),
                                                        current_clock().monotonic_nanos());
}

void GroupClient::note_prepare(GroupId group, const CommitId& id) {
    constexpr std::size_t kMaxPrepares = 4096;
    const std::shared_ptr<RaftReplica> replica = find_(group);
    if (!replica) return;
    const RaftTerm term = replica->leadership().term;
    const std::lock_guard lock(mutex_);
    prepared_in_.try_emplace({id, group}, term);
    if (prepared_in_.size() > kMaxPrepares) prepared_in_.erase(prepared_in_.begin());
}

void GroupClient::note_outcome(GroupId group, GroupMessage kind, bool has_succeeded) {
    const std::shared_ptr<RaftReplica> replica = find_(group);
    if (!replica) return;
    LeaderWatch& timers = replica->leader_watch();
    if (has_succeeded) return timers.note_success(static_cast<std::uint8_t>(kind));
    if (system_.current().leader == 0) return;
    // A `Prepare` may have to wait for the recovery of a failed gateway's commit.
    const std::int64_t steps = kind == GroupMessage::kPrepareShare ? 2 : 1;
    timers.note_failure(static_cast<std::uint8_t>(kind),
                        steps * system_.timeouts().complaint_nanos(),
                        current_clock().monotonic_nanos());
}

// Rows also change legitimately, if a transaction has lost its locks in a failover.
void GroupClient::note_check(GroupId group, const CommitId& id, CheckShare::Answer::State state) {
    using State = CheckShare::Answer::State;
    if (state == State::kRowChanged || state == State::kLockedRowChanged) return;
    if (state != State::kAltered) return note_outcome(group, GroupMessage::kPrepareShare, true);
    const std::shared_ptr<RaftReplica> replica = find_(group);
    const std::lock_guard lock(mutex_);
    if (const auto sent = prepared_in_.find({id, group}); replica && sent != prepared_in_.end())
        replica->depose(sent->second, "it logged a different transaction than it was sent");
}

Error GroupClient::unavailable(GroupId group) {
    return error(SqlState::kCannotConnectNow, "commit group {} is unavailable", group)
        .hint(
            "A majority of the members of each group must be running and connected. The "
            "transaction might succeed if retried.");
}

}  // namespace aerolith
