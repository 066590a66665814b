#include "cluster/placement/placement_check.h"

#include "cluster/membership/node_labels.h"
#include "cluster/placement/group_plan.h"
#include "storage/mvcc/ledger_keys.h"

namespace aerolith {

static bool is_valid_directory(const GroupDirectory& before, const GroupDirectory& after) {
    const auto is_valid_group = [](const GroupSpec& group) {
        return group.state <= GroupSpec::State::kDeleted && parse_labels(group.policy.labels).ok();
    };
    const auto is_valid_history = [](const HistoryRule& history) {
        return is_ledger_block_key(history.prefix) && parse_labels(history.labels).ok();
    };
    return after.accepts(kFirstCommitGroup, ReplicaPolicy()) &&
           after.groups.size() >= before.groups.size() &&
           after.groups.size() - before.groups.size() <= kMaxCommitGroups &&
           std::ranges::all_of(after.groups, is_valid_group) &&
           std::ranges::all_of(after.histories, is_valid_history);
}

/// The id 0 names the record of the last change, and new ids must not come close to wrapping around.
static bool are_valid_shards(const ShardMapChange& change, const std::vector<Shard>& before) {
    const std::uint64_t max_id = std::ranges::max(before, {}, &Shard::id).id.value + 4 * kMaxShards;
    std::set<ShardId> ids;
    for (const Shard& shard : change.put) {
        if (shard.id.value == 0 || shard.id.value > max_id || !ids.insert(shard.id).second ||
            (shard.id != kSystemShard && shard.start.size() < sizeof(std::uint32_t)))
            return false;
    }
    return std::ranges::count(change.erased, std::uint64_t{0}) == 0;
}

/// A node opens a replica for each group that has a shard, and expects one for each group in the directory.
static bool has_groups_of(const GroupDirectory& directory, std::span<const Shard> data_shards) {
    std::set<std::uint64_t> groups;
    for (const Shard& shard : data_shards) groups.insert(shard.group);
    if (directory.groups.empty()) return groups == std::set{kSystemGroup};
    for (std::uint64_t group = kFirstCommitGroup; directory.find(group); ++group)
        if (groups.erase(group) == 0 && !directory.has_ended(group)) return false;
    return groups.empty();
}

Result<bool> is_valid_placement(MvccStore& store, const SetGroupPlacement& change) {
    for (const SetGroupPlacement::Rule& each : change.rules)
        if (!parse_labels(each.rule.policy.labels).ok()) return false;
    if (!change.directory && change.shards.empty()) return true;
    const GroupDirectory directory = TRY(GroupDirectory::read(store));
    if (change.directory && !is_valid_directory(directory, *change.directory)) return false;
    StoredShardMap map;
    TRY(map.refresh(store));
    if (!are_valid_shards(change.shards, map.shards())) return false;
    const std::vector<Shard> shards = map.after(change.shards);
    return partitions_keys(shards) && shards.front() == map.shards().front() &&
           has_groups_of(change.directory ? *change.directory : directory,
                         std::span(shards).subspan(1));
}

}  // namespace aerolith
