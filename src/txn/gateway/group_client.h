#pragma once

#include "cluster/replica/raft_replica.h"
#include "cluster/rpc/peer_network.h"
#include "txn/gateway/leader_client.h"
#include "txn/protocol/checked_messages.h"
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
        for (const auto& [group, request] : requests) {
            if constexpr (Request::kKind == PrepareShare::kKind)
                note_prepare(group, request.vote.id);
            encoded.push_back({leader_of(group), encode_fields(Request::kKind, group, request)});
        }
        std::vector<Result<std::string>> replies = call_nodes(std::move(encoded), cancel);
        std::map<GroupId, Result<typename Request::Answer>> answers;
        for (const auto& [group, request] : requests) {
            Result<std::string>& reply = replies[answers.size()];
            if (reply.ok())
                answers.emplace(group, decode_fields<typename Request::Answer>(*reply));
            else
                answers.emplace(group, reply.take_error());
            if (is_watched(Request::kKind) && !cancel.is_cancelled())
                note_answer(group, Request::kKind, answers.at(group));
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
        std::map<GroupId, LeaderWatch::Request> watched;
        for (const Deadline deadline = system_.next_leader_deadline();; system_.pause()) {
            if (is_watched(Request::kKind))
                for (const auto& [group, request] : requests) watch(group, watched[group]);
            for (auto& [group, answer] : call_all(requests, cancel)) {
                if (!answer.ok() && (is_leadership_error(answer.error()) || cancel.is_cancelled()))
                    continue;
                if (!answer.ok()) return answer.take_error();
                answers.emplace(group, std::move(*answer));
                requests.erase(group);
                watched.erase(group);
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
    /// Records the members' verdict on a PrepareShare, and deposes a leader that has logged a different transaction.
    void note_check(GroupId group, const CommitId& id, CheckShare::Answer::State state);

  private:
    RaftNode leader_of(GroupId group) const;

    // --- Complaints about leaders in byzantine mode; see docs/internals/byzantine-liveness.md
    /// Returns whether an honest leader answers such a request within kGroupWaitSlice, and normally without an error.
    bool is_watched(GroupMessage kind) const {
        return (kind == GroupMessage::kLock || kind == GroupMessage::kStage ||
                kind == GroupMessage::kPrepareShare) &&
               system_.is_byzantine();
    }
    /// Starts the timer of a request unless it is running. Stops it while the system group has no leader, because a
    /// group's leader depends on that one.
    void watch(GroupId group, LeaderWatch::Request& request);
    void note_prepare(GroupId group, const CommitId& id);
    template <class Answer>
    void note_answer(GroupId group, GroupMessage kind, const Result<Answer>& answer) {
        // Only the members can tell whether a `Prepare` has succeeded.
        if constexpr (std::is_same_v<Answer, GroupVote>)
            note_outcome(group, kind, answer.ok() && answer->awaits_large_commit);
        else
            note_outcome(group, kind, answer.ok());
    }
    void note_outcome(GroupId group, GroupMessage kind, bool has_succeeded);

    const FindReplica find_;
    PeerNetwork& network_;
    PeerHandler& own_;
    LeaderClient& system_;
    std::mutex mutex_;
    /// The term in which each recent PrepareShare was first sent. No earlier leader can have logged it.
    std::map<std::pair<CommitId, GroupId>, RaftTerm> prepared_in_;
};

}  // namespace aerolith
