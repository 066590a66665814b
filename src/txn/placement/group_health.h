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

/// Returns the keys that are neither those of an index in use, nor of a dropped one that is not purged yet. In byzantine
/// mode, these are only the keys of purged indexes, because the other nodes must be able to verify their adoption.
Result<SpanSet> read_unused_keys(const CommitGroupsHost& host, const GroupPlacement& placement);

/// Returns whether the shard map gives the group any keys other than `unused` and those of dropped indexes.
bool has_keys_in_use(const GroupPlacement& placement, std::uint64_t group, const SpanSet& unused);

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
/// the unused keys of lost groups to the first commit group.
Result<GroupDirectory> survey_groups(CommitGroups& groups, const GroupPlacement& placement,
                                     const std::set<RaftNode>& nodes, CancelToken& cancel);

}  // namespace aerolith
