#include "cluster/placement/replica_costs.h"

#include <utility>

#include "cluster/shards/shard_layout.h"

namespace aerolith {

namespace {

/// Keys start with their index id.
constexpr std::size_t kIndexIdBytes = 4;
/// The size that counts as much as one more range.
constexpr std::uint64_t kHeavyBytes = 64u << 20;

/// Shards of colocated tables have the same group and the same start within their indexes. The system group and shards
/// with several indexes also hold unrelated tables.
std::pair<std::uint64_t, std::string> colocation_key(const std::vector<Shard>& shards,
                                                     const std::string& start) {
    if (!shards.empty()) {
        const Shard& shard = shards[shard_at(shards, start)];
        if (shard.group != kSystemGroup && is_within_index(shard))
            return {shard.group, shard.start.substr(kIndexIdBytes)};
    }
    return {kSystemGroup, start};
}

}  // namespace

ReplicaCosts::ReplicaCosts(const LabelsOfNodes& labels,
                           const std::map<std::string, std::uint64_t>& bytes,
                           const std::vector<Shard>& shards)
    : bytes_(bytes), shards_(shards) {
    for (const auto& [node, own] : labels)
        sites_[node] = {std::string(label_of(own, kRegionLabel)),
                        std::string(label_of(own, kZoneLabel))};
}

const ReplicaCosts::Profile& ReplicaCosts::profile(const PlacedRange& range) {
    const std::string& start = range.span.start;
    const auto [entry, is_new] = profiles_.try_emplace(start);
    Profile& found = entry->second;
    if (!is_new) return found;
    if (const auto size = bytes_.find(start); size != bytes_.end())
        found.weight += static_cast<std::int64_t>(size->second / kHeavyBytes);
    found.index_load = &index_loads_[start.substr(0, kIndexIdBytes)];
    found.colocation =
        colocations_.try_emplace(colocation_key(shards_, start), colocated_.size()).first->second;
    colocated_.resize(colocations_.size());
    return found;
}

void ReplicaCosts::count(const PlacedRange& range, RaftNode node, int change) {
    const Profile& own = profile(range);
    colocated_[own.colocation][node] += change;
    (*own.index_load)[node] += change * own.weight;
    node_load_[node] += change * own.weight;
}

void ReplicaCosts::count_all(const PlacedRange& range) {
    for (const RowHolder& holder : range.holders)
        if (!holder.leaves) count(range, holder.node, 1);
}

ReplicaCosts::Cost ReplicaCosts::proximity(const PlacedRange& range, RaftNode node,
                                           RaftNode ignored) {
    const Site& site = sites_[node];
    Cost near{};
    for (const RowHolder& holder : range.holders) {
        if (holder.leaves || holder.node == ignored) continue;
        const Site& other = sites_[holder.node];
        if (other.region != site.region) continue;
        ++near[kRegion];
        near[kZone] += other.zone == site.zone;
    }
    return near;
}

ReplicaCosts::Cost ReplicaCosts::cost(const PlacedRange& range, RaftNode node) {
    const Profile& own = profile(range);
    const RowHolder* holder = range.find(node);
    const std::int64_t counted = holder && !holder->leaves;
    Cost total = proximity(range, node, node);
    total[kColocation] = counted - colocated_[own.colocation][node];
    total[kIndexLoad] = (*own.index_load)[node] - counted * own.weight;
    total[kNodeLoad] = node_load_[node] - counted * own.weight;
    return total;
}

// Adds up the gains of moving the ranges one after another. Each earlier move has changed the counts of both nodes.
ReplicaCosts::Cost ReplicaCosts::gain(std::span<PlacedRange* const> ranges, RaftNode from,
                                      RaftNode to) {
    const auto relief = [&](PerNode& load, std::int64_t weight, std::int64_t& moved) {
        const std::int64_t difference = load[from] - load[to] - 2 * moved;
        moved += weight;
        return weight * (difference - weight);
    };
    Cost total{}, moved{};
    const PerNode* index = nullptr;
    for (const PlacedRange* range : ranges) {
        const Profile& own = profile(*range);
        if (std::exchange(index, own.index_load) != own.index_load) moved[kIndexLoad] = 0;
        const Cost now = proximity(*range, from, from), then = proximity(*range, to, from);
        total[kRegion] += now[kRegion] - then[kRegion];
        total[kZone] += now[kZone] - then[kZone];
        total[kColocation] -= relief(colocated_[own.colocation], 1, moved[kColocation]);
        total[kIndexLoad] += relief(*own.index_load, own.weight, moved[kIndexLoad]);
        total[kNodeLoad] += relief(node_load_, own.weight, moved[kNodeLoad]);
    }
    return total;
}

}  // namespace aerolith
