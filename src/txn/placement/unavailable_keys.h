#pragma once

#include "cluster/raft/raft_types.h"
#include "cluster/shards/span_set.h"
#include "common/result.h"
#include "storage/timestamp.h"

namespace aerolith {

class CancelToken;
class CommitGroups;
struct CommitGroupsHost;

/// The keys of the commit groups that are down, and the replicas of them that are still running. Backups and the commit
/// archive use it to continue for the other groups. Immutable.
class UnavailableKeys {
  public:
    /// Returns no keys if `groups` is nullptr, or if no group that has rows is down. Otherwise asks the other groups for
    /// their keys, and fails with 57P03 if one does not answer.
    static Result<UnavailableKeys> find(CommitGroups* groups, CancelToken& cancel);

    const SpanSet& keys() const { return keys_; }
    /// Returns those of keys() that no running replica has.
    SpanSet keys_without_survivor() const;
    /// Returns whether to continue.
    using RowVisitor = std::function<Result<bool>(std::string_view key, std::string_view row)>;
    /// Visits, in key order, the rows of `span` that the most advanced running replicas have at `snapshot`. Any commit
    /// can be missing, and so are all rows that have no such replica. Returns false if `each` has.
    Result<bool> scan_survivors(const KeySpan& span, Timestamp snapshot, const RowVisitor& each,
                                CancelToken& cancel) const;

  private:
    struct Survivor {
        std::uint64_t group = 0;
        RaftNode node = 0;
        SpanSet keys;
    };

    void find_survivor(std::uint64_t group, const std::set<RaftNode>& voters, CancelToken& cancel);

    CommitGroups* groups_ = nullptr;
    SpanSet keys_;
    std::vector<Survivor> survivors_;  // their keys do not overlap
};

/// Answers GroupMessage::kReadReplica from this node's replica, which need not have a leader.
Result<std::string> serve_replica_read(const CommitGroupsHost& host, std::uint64_t group,
                                       std::string_view body);

}  // namespace aerolith
