#pragma once

#include "cluster/shards/group_directory.h"

namespace aerolith {

/// The state of the system group that determines where the rows of commit groups belong.
struct GroupPlacement {
    GroupDirectory directory;
    IndexRules rules;
    std::set<std::uint32_t> dropped;  ///< indexes that are not purged yet; their rows do not move
    std::vector<Shard> shards;
    bool operator==(const GroupPlacement&) const = default;

    /// Returns whether `group` is active and has the policy of `index`, which is the default policy if it has no rule.
    bool accepts(std::uint64_t group, std::uint32_t index) const;
};

/// A shard map that is cut into slices at the boundaries of indexes, so that tables can change groups individually.
class ShardAssignment {
  public:
    struct Slice {
        KeySpan keys;
        std::size_t shard = 0;  ///< the position in GroupPlacement::shards
        std::uint64_t group = 0;
        IndexRule rule{};
        std::size_t unit = 0;  ///< the position in units()
    };
    /// The positions of slices that share a group: the corresponding slices of colocated tables, followed, for the
    /// first of those, by the first slices of their indexes, and by the corresponding slices of colocated indexes. All
    /// have the same policy.
    using Unit = std::vector<std::size_t>;

    /// REQUIRES: `placement` outlives this object.
    explicit ShardAssignment(const GroupPlacement& placement);

    /// Returns the slices in key order, without those of dropped indexes.
    const std::vector<Slice>& slices() const { return slices_; }
    const std::vector<Unit>& units() const { return units_; }
    const Slice& first_of(const Unit& unit) const { return slices_[unit.front()]; }
    const Unit& unit_of(std::size_t slice) const { return units_[slices_[slice].unit]; }
    const GroupDirectory& directory() const { return placement_.directory; }

    void move(const Unit& unit, std::uint64_t group);
    /// Moves every slice into an active group of its policy. With `gathers`, also reunites each unit.
    void enforce_rules(bool gathers);
    /// Moves units until the groups of `policy` differ by at most one in their number of slices of each table.
    /// REQUIRES: enforce_rules() was called.
    void spread(const ReplicaPolicy& policy);
    /// Returns the resulting shard map, which may have more than kMaxShards shards.
    std::vector<Shard> shards() const;

  private:
    void add_slices(std::size_t shard, const std::set<std::uint32_t>& indexes);
    /// Returns the keys within `keys` at which a colocated index is cut, because shards of its table begin in their slots.
    std::vector<std::string> colocated_cuts(const KeySpan& keys, const IndexRule& rule) const;
    /// Returns the slice with the rows of a colocated index's slice, or nullptr if there is none with the same policy.
    const Slice* find_rows_of(const Slice& entries) const;
    void find_units();
    bool is_accepted(const Slice& slice) const;
    class Census;
    /// Returns the group that the unit or its shard already uses, if that suits the unit.
    std::optional<std::uint64_t> find_present_group(const Unit& unit) const;

    const GroupPlacement& placement_;
    std::vector<Slice> slices_;
    std::vector<Unit> units_;
};

/// Returns the shard map that satisfies the rules and the directory of `placement`. Spreads the tables of the policies
/// that have more groups than in `before`. Fails with 54000 if that needs more than kMaxShards shards.
Result<std::vector<Shard>> assign_shards(const GroupPlacement& placement,
                                         const GroupDirectory& before);

}  // namespace aerolith
