#pragma once

#include "cluster/replica/raft_replica.h"
#include "cluster/rpc/peer_network.h"
#include "txn/gateway/leader_client.h"
#include "txn/protocol/group_messages.h"
#include "txn/protocol/leader_errors.h"

namespace aerolith {

/// Sends requests to the leaders of commit groups, bypassing the network for this node. Thread-safe.
class GroupClient {
  public:
    GroupClient(FindReplica find, PeerNetwork& network, PeerHandler& own, LeaderClient& system)
        : find_(std::move(find)), network_(network), own_(own), system_(system) {}

    /// Sends each request once, all at the same time. is_leadership_error() holds for a request that got no answer.
    template <class Request>
    std::map<GroupId, Result<typename Request::Answer>> call_all(
        const std::map<GroupId, Request>& requests, CancelToken& cancel) {
        std::vector<PeerNetwork::Request> encoded;
        for (const auto& [group, request] : requests)
            encoded.push_back({leader_of(group), encode_fields(Request::kKind, group, request)});
        std::vector<Result<std::string>> replies = call_nodes(std::move(encoded), cancel);
        std::map<GroupId, Result<typename Request::Answer>> answers;
        for (const auto& [group, request] : requests) {
            Result<std::string>& reply = replies[answers.size()];
            if (reply.ok())
                answers.emplace(group, decode_fields<typename Request::Answer>(*reply));
            else
                answers.emplace(group, reply.take_error());
        }
        return answers;
    }

    /// Like call_all(), but repeats each request until a leader answers. Fails with 57P03 if none does in time, and
    /// with the error of `before_retry`.
    template <class Request>
    Result<std::map<GroupId, typename Request::Answer>> ask_all(
        std::map<GroupId, Request> requests, CancelToken& cancel,
        const std::function<Status()>& before_retry = {}) {
        std::map<GroupId, typename Request::Answer> answers;
        for (const Deadline deadline = system_.next_leader_deadline();; system_.pause()) {
            for (auto& [group, answer] : call_all(requests, cancel)) {
                if (!answer.ok() && (is_leadership_error(answer.error()) || cancel.is_cancelled()))
                    continue;
                if (!answer.ok()) return answer.take_error();
                answers.emplace(group, std::move(*answer));
                requests.erase(group);
            }
            if (requests.empty()) return answers;
            TRY(cancel.check());
            if (before_retry) TRY(before_retry());
            if (deadline.passed() || system_.stopped()) return unavailable(requests.begin()->first);
        }
    }

    /// Sends the outcome to a participant. The message may be lost.
    void send(GroupId group, const ResolveCommit& outcome);
    /// Like PeerNetwork::call_all(), but also accepts this node, and node 0, which never answers.
    std::vector<Result<std::string>> call_nodes(std::vector<PeerNetwork::Request> requests,
                                                CancelToken& cancel);
    /// Returns the error (57P03) for a group that does not serve requests.
    static Error unavailable(GroupId group);

  private:
    RaftNode leader_of(GroupId group) const;

    const FindReplica find_;
    PeerNetwork& network_;
    PeerHandler& own_;
    LeaderClient& system_;
};

}  // namespace aerolith
