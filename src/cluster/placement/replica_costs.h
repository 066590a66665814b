#pragma once

#include <array>
#include <map>
#include <span>

#include "cluster/placement/placed_range.h"
#include "cluster/shards/shard_map.h"

namespace aerolith {

/// Counts the replicas on each node, and rates the nodes as locations for a replica. Not thread-safe.
///
/// Ranges are *colocated* if they belong to one shard, or to corresponding shards of colocated tables.
class ReplicaCosts {
  public:
    /// The components of a Cost, from the most to the least important.
    enum Criterion : std::uint8_t {
        kRegion,      ///< other replicas of the range in the node's region
        kZone,        ///< other replicas of the range in the node's zone
        kColocation,  ///< minus the number of colocated ranges on the node
        kIndexLoad,   ///< the node's load from the same table or index
        kNodeLoad,    ///< the node's total load
        kCriteria
    };
    /// Compared lexicographically; lower is better.
    using Cost = std::array<std::int64_t, kCriteria>;

    /// `bytes` has the sizes of the ranges by start key. `shards` may be empty. Both must outlive this object.
    ReplicaCosts(const LabelsOfNodes& labels, const std::map<std::string, std::uint64_t>& bytes,
                 const std::vector<Shard>& shards);

    /// Records that `node` has gained (`change` is 1) or lost (-1) a replica. Leaving replicas must not be counted.
    void count(const PlacedRange& range, RaftNode node, int change);
    /// Counts all replicas of a new range.
    void count_all(const PlacedRange& range);
    /// Returns a number that is equal for exactly those ranges that are colocated.
    std::size_t colocation_of(const PlacedRange& range) { return profile(range).colocation; }

    /// Returns the cost of a replica of `range` on `node`, whether or not the node already has it.
    Cost cost(const PlacedRange& range, RaftNode node);
    /// Returns by how much the cluster's total cost falls if the replicas of `ranges` move between two nodes. The total
    /// is a sum over all pairs of replicas, so any sequence of moves with positive gains is finite.
    /// REQUIRES: the ranges are colocated and in key order; `from` has all of them, and `to` has none.
    Cost gain(std::span<PlacedRange* const> ranges, RaftNode from, RaftNode to);

  private:
    using PerNode = std::map<RaftNode, std::int64_t>;
    struct Site {
        std::string region, zone;
    };
    struct Profile {
        std::int64_t weight = 1;  // the load of one replica, which grows with its size
        PerNode* index_load = nullptr;
        std::size_t colocation = 0;  // a position in colocated_
    };

    const Profile& profile(const PlacedRange& range);
    /// Returns the kRegion and kZone costs of `node`, not counting the replica on `ignored`.
    Cost proximity(const PlacedRange& range, RaftNode node, RaftNode ignored);

    const std::map<std::string, std::uint64_t>& bytes_;
    const std::vector<Shard>& shards_;
    std::map<RaftNode, Site> sites_;
    std::map<std::string, Profile> profiles_;  // by start key
    PerNode node_load_;
    std::map<std::string, PerNode> index_loads_;  // by key prefix
    std::map<std::pair<std::uint64_t, std::string>, std::size_t> colocations_;
    std::vector<PerNode> colocated_;  // the number of replicas of each set of colocated ranges
};

}  // namespace aerolith
