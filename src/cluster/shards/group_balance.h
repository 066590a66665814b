#pragma once

#include "cluster/shards/shard_assignment.h"

namespace aerolith {

/// The measured size and load of a key range.
struct RangeLoad {
    std::uint64_t bytes = 0;
    std::uint64_t writes = 0;             ///< per second; see WriteLoad for reads
    std::optional<std::string> middle{};  ///< of a busy range, a key that halves its writes
    void fields(auto& archive) { archive(bytes, writes, middle); }
};

/// Decides which shards of commit groups move or merge, from one measurement of all slices.
class GroupBalance {
  public:
    /// The size and the write rate at which a shard is split. 0 disables the criterion.
    struct Limits {
        std::uint64_t bytes = 0, writes = 0;
        std::size_t shards = kMaxShards;  ///< the maximum number
    };
    /// `loads` has an element for each slice of `assignment`, which was made from `shards`. All must outlive this object.
    GroupBalance(const std::vector<Shard>& shards, const ShardAssignment& assignment,
                 std::span<const RangeLoad> loads, Limits limits)
        : shards_(shards), assignment_(assignment), loads_(loads), limits_(limits) {}

    /// Returns the shard map with one unit moved to another group of its policy, or nullopt if no two groups differ by the
    /// write limit and by twice the unit's writes.
    std::optional<std::vector<Shard>> balanced_by_writes() const;
    /// Returns the shard map with as many units moved as even out the bytes of a policy's groups, or nullopt if there is
    /// little to gain. These moves never cause a move for writes.
    std::optional<std::vector<Shard>> balanced_by_size() const;
    /// Returns the position of a slice that should be halved because its group is too large, or nullopt. Applies if
    /// balanced_by_size() finds nothing to move.
    std::optional<std::size_t> slice_to_split() const;

    /// Returns the next value of GroupDirectory::has_group_per_node for a cluster of `nodes` nodes.
    bool needs_group_per_node(std::size_t nodes) const;

    /// Returns the boundaries to remove together with the one at `key`, including it. The result is empty unless all are
    /// automatic, and the merged shards stay below a quarter of the limits. Different tables merge only within a group,
    /// and shards of different groups only if slice_to_split() could not have separated them.
    std::vector<std::string> mergeable_boundaries(const std::string& key) const;

  private:
    using Totals = std::map<std::uint64_t, RangeLoad>;

    Totals totals_by_group() const;
    RangeLoad load_of(const ShardAssignment::Unit& unit) const;
    /// Returns the groups among which the unit may move; none if its own is down.
    std::vector<std::uint64_t> pool_of(const ShardAssignment::Unit& unit) const;
    /// Returns the difference in bytes from which the groups of `pool` are rebalanced.
    std::uint64_t tolerated_gap(const std::vector<std::uint64_t>& pool, Totals& totals) const;
    std::uint64_t min_split_bytes() const { return limits_.bytes / 16; }
    bool is_small(const KeySpan& span, std::uint64_t max_bytes) const;
    /// Returns the position of the first slice that starts at or after `key`.
    std::size_t slice_from(const std::string& key) const;

    const std::vector<Shard>& shards_;
    const ShardAssignment& assignment_;
    const std::span<const RangeLoad> loads_;
    const Limits limits_;
};

/// Returns `shards` without the boundary at `key`. Only keys of that index change their group.
std::vector<Shard> merged_in_groups(std::vector<Shard> shards, const std::string& key);

}  // namespace aerolith
