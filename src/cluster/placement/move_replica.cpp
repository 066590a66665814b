#include "cluster/placement/move_replica.h"

namespace aerolith {

Status move_replica(GroupPlacement& placement, const KeySpan& keys, RaftNode from, RaftNode to,
                    const PlacementMembers& nodes) {
    GroupDirectory& directory = placement.directory;
    const Shard shard = placement.shards[shard_at(placement.shards, keys.start)];
    const GroupSpec* source = directory.find(shard.group);
    if (!source || !source->members.contains(from))
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot move a replica of shard {} from node {}", shard.id.value, from)
            .detail("The shard is replicated to every node, or that node has no replica of it.")
            .hint(
                "Use ALTER TABLE ... SET (replicas = n) to set the replication factor of a table.");
    if (source->is_down)
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot move a replica of shard {}: its nodes are down", shard.id.value);
    std::set<RaftNode> members = source->members;
    if (!nodes_for_policy(source->policy, nodes.take, nodes.labels).contains(to) ||
        !members.insert(to).second)
        return error(SqlState::kObjectNotInPrerequisiteState, "cannot move these rows to node {}",
                     to)
            .detail(
                "The node already stores them, is not accepting rows, or lacks the labels that "
                "their placement requires.")
            .hint("Check aerolith.nodes and aerolith.row_places.");
    members.erase(from);

    for (const std::uint64_t group : directory.pool(source->policy)) {
        if (directory.find(group)->members != members) continue;
        if (directory.is_down(group))
            return error(SqlState::kObjectNotInPrerequisiteState,
                         "cannot move a replica of shard {}: commit group {} is down",
                         shard.id.value, group);
        ShardAssignment assignment(placement);
        const auto is_moved = [&](std::size_t i) {
            return keys.contains(assignment.slices()[i].keys.start);
        };
        for (const ShardAssignment::Unit& unit : assignment.units())
            if (std::ranges::any_of(unit, is_moved)) assignment.move(unit, group);
        placement.shards = assignment.shards();
        return {};
    }
    GroupSpec& changed = directory.groups[shard.group - kFirstCommitGroup];
    changed.members = std::move(members);
    changed.is_pinned = true;
    if (changed.witness == to) changed.witness = from;
    return {};
}

}  // namespace aerolith
