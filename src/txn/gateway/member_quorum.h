#pragma once

#include <mutex>
#include <span>

#include "txn/gateway/group_client.h"
#include "txn/protocol/checked_messages.h"

namespace aerolith {

class CancelToken;
class CommitGroups;
class ShardMap;

/// The groups to which the shard map assigns the keys of a request. Routes are only the claims of leaders, so a small
/// group could otherwise answer for the keys of one that tolerates more faults.
struct AssignedGroups {
    std::set<GroupId> groups;

    void add_span(const ShardMap& map, const KeySpan& span);
    /// `writes` are encoded as in a WriteTransaction.
    Status add_writes(const ShardMap& map, std::string_view writes);
};

/// Gets answers from a commit group that f faulty nodes cannot falsify. The answer of any honest node with the group's
/// rows is correct, so safety does not depend on knowing the current members. Thread-safe.
class MemberQuorum {
  public:
    explicit MemberQuorum(CommitGroups& groups) : groups_(groups) {}

    /// Makes the encoded replies of different members comparable.
    using Align = std::function<void(std::map<RaftNode, std::string>& replies)>;

    /// Returns the answer of this node's replica, or else one that f + 1 nodes have sent. Asks each node at most once,
    /// and fails with 57P03 if too few agree. f is the highest of `group` and the `assigned` groups.
    template <class Request>
    Result<typename Request::Answer> ask(GroupId group, const Request& request, CancelToken& cancel,
                                         const AssignedGroups& assigned = {},
                                         const Align& align = {}) {
        Poll poll{group, encode_fields(Request::kKind, group, request), &assigned};
        TRY(agree({&poll, 1}, align, cancel));
        if (!poll.answer) return GroupClient::unavailable(group);
        return decode_fields<typename Request::Answer>(*poll.answer);
    }

    /// Like ask() for each request, with all groups in parallel. Omits the groups for which that fails. REQUIRES:
    /// `assigned` has an element for each request.
    template <class Request>
    std::map<GroupId, typename Request::Answer> ask_all(
        const std::map<GroupId, Request>& requests,
        const std::map<GroupId, AssignedGroups>& assigned, CancelToken& cancel) {
        std::vector<Poll> polls;
        for (const auto& [group, request] : requests)
            polls.push_back(
                {group, encode_fields(Request::kKind, group, request), &assigned.at(group)});
        (void)agree(polls, {}, cancel);
        std::map<GroupId, typename Request::Answer> answers;
        for (const Poll& poll : polls) {
            if (!poll.answer) continue;
            auto answer = decode_fields<typename Request::Answer>(*poll.answer);
            if (answer.ok()) answers.emplace(poll.group, std::move(*answer));
        }
        return answers;
    }

    /// Returns whether the request succeeds at all planned members; with `tolerates_faults`, at all but f of them.
    Result<bool> do_members_confirm(GroupId group, const ConfirmResolved& request,
                                    bool tolerates_faults, CancelToken& cancel);
    /// Returns the answers of the responsive members to a ConfirmRelease or ConfirmAdoption, without verifying them.
    template <class Request>
    Result<std::vector<HandoverSignature>> collect_signatures(GroupId group, const Request& request,
                                                              CancelToken& cancel) {
        return call_signers(group, encode_fields(Request::kKind, group, request), cancel);
    }
    /// Returns the highest GC horizon of the members that answer.
    Result<Timestamp> common_horizon(GroupId group, CancelToken& cancel);

  private:
    /// One request to the members of a group.
    struct Poll {
        GroupId group;
        std::string request;
        const AssignedGroups* assigned = nullptr;
        std::set<RaftNode> next{}, later{};  ///< the nodes to ask in the next two rounds
        std::size_t needed = 0;              ///< the number of matching replies
        RaftNode leader = 0;
        std::map<RaftNode, std::string> replies{};
        std::optional<std::string> answer{};
    };

    /// Sets Poll::answer where enough nodes agree, in at most three rounds.
    Status agree(std::span<Poll> polls, const Align& align, CancelToken& cancel);
    Result<std::vector<HandoverSignature>> call_signers(GroupId group, const std::string& request,
                                                        CancelToken& cancel);
    RaftNode trusted_node(GroupId group) const;
    Status choose_members(Poll& poll);
    void count_replies(Poll& poll, const Align& align);
    Result<std::set<RaftNode>> planned_members(GroupId group) const;
    /// Sends the requests to the nodes of Poll::next, which it clears, and adds the successful replies.
    void call(std::span<Poll> polls, CancelToken& cancel);
    /// Returns the replies of the nodes at which the request succeeds.
    std::map<RaftNode, std::string> call(const std::set<RaftNode>& nodes,
                                         const std::string& request, CancelToken& cancel);

    CommitGroups& groups_;
    std::mutex mutex_;
    /// The nodes whose replies have last matched. They are asked first, so that a silent node delays only one request.
    struct Agreement {
        std::set<RaftNode> nodes;
        RaftNode leader = 0;  ///< of the group, when the nodes were chosen
    };
    std::map<GroupId, Agreement> last_agreed_;
};

}  // namespace aerolith
