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

Error GroupClient::unavailable(GroupId group) {
    return error(SqlState::kCannotConnectNow, "commit group {} is unavailable", group)
        .hint(
            "A majority of the members of each group must be running and connected. The "
            "transaction might succeed if retried.");
}

}  // namespace aerolith
