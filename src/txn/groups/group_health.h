#pragma once

#include "cluster/shards/shard_assignment.h"
#include "cluster/shards/span_set.h"

namespace aerolith {

// Commit groups whose nodes are down or gone; see docs/internals/group-placement.md.

class CancelToken;
class CommitGroups;
struct CommitGroupsHost;

/// Returns the groups of which this node has a complete copy.
std::set<std::uint64_t> groups_with_local_rows(const CommitGroupsHost& host);

/// Returns the keys of the indexes whose rows have been purged.
Result<SpanSet> read_purged_keys(MvccStore& store);

/// Returns whether the shard map gives the group any keys other than those of dropped or purged indexes.
Result<bool> has_keys_in_use(MvccStore& store, const GroupPlacement& placement,
                             std::uint64_t group);

/// Returns ascending spans that cover all changes of `keys` after `since`. If a group is down, they omit the indexes that
/// were dropped by then, and each index that was dropped later is a span of its own.
Result<std::vector<KeySpan>> spans_with_changes(MvccStore& store, const KeySpan& keys,
                                                Timestamp since);

/// Updates GroupSpec::voters and is_down without calling other nodes. `nodes` are the members of the cluster.
void observe_groups(GroupDirectory& directory, const CommitGroupsHost& host,
                    const std::set<RaftNode>& nodes);

/// Returns the commit groups that observe_groups() finds to be down now, and those that have ended.
Result<std::set<std::uint64_t>> find_down_groups(const CommitGroupsHost& host);

/// Asks the groups for their keys, and returns the directory with the groups that are now idle, vacant or lost. Gives
/// the purged keys of lost groups to the first group.
Result<GroupDirectory> survey_groups(CommitGroups& groups, const GroupPlacement& placement,
                                     const std::set<RaftNode>& nodes, CancelToken& cancel);

}  // namespace aerolith
