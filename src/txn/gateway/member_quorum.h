#pragma once

#include <mutex>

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
        return decode_fields<typename Request::Answer>(TRY(
            agree(group, encode_fields(Request::kKind, group, request), assigned, align, cancel)));
    }

    /// Returns whether the request succeeds at all planned members; with `tolerates_faults`, at all but f of them.
    Result<bool> do_members_confirm(GroupId group, const ConfirmResolved& request,
                                    bool tolerates_faults, CancelToken& cancel);
    /// Returns the highest GC horizon of the members that answer.
    Result<Timestamp> common_horizon(GroupId group, CancelToken& cancel);

  private:
    Result<std::string> agree(GroupId group, const std::string& request,
                              const AssignedGroups& assigned, const Align& align,
                              CancelToken& cancel);
    Result<std::set<RaftNode>> planned_members(GroupId group) const;
    /// Returns the replies of the nodes at which the request succeeds.
    std::map<RaftNode, std::string> call(const std::set<RaftNode>& nodes,
                                         const std::string& request, CancelToken& cancel);

    CommitGroups& groups_;
    std::mutex mutex_;
    std::map<GroupId, std::set<RaftNode>>
        last_agreed_;  // asked first, so that a silent node delays only one request
};

}  // namespace aerolith
