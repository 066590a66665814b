#pragma once

#include "cluster/shards/group_balance.h"

namespace aerolith {

class CancelToken;
class CommitGroups;

/// A key range, and the commit group that is expected to own it.
struct AssignedKeys {
    std::uint64_t group = 0;
    KeySpan keys;
};

/// The answers of the groups' leaders to MeasureKeys.
struct MeasuredKeys {
    /// For each requested range; nullopt if its group does not answer or does not own it.
    std::vector<std::optional<RangeLoad>> loads;
    std::vector<std::string> busy_keys;
};

/// Measures the ranges with one call to each group for every few thousand of them. `flushes` is MeasureKeys::flushes.
MeasuredKeys measure_keys(CommitGroups& groups, std::span<const AssignedKeys> ranges, bool flushes,
                          CancelToken& cancel);

/// The last known load of each ShardAssignment::Slice. The work of an update depends on how many slices are new or busy,
/// and not on how many there are. Not thread-safe.
class SliceLoads {
  public:
    /// Measures the slices that are new, have moved or are busy, and a few hundred of the others in turn. With `is_exact`,
    /// measures all slices after a flush. The slices of a group that is down have no load.
    void update(CommitGroups& groups, const ShardAssignment& assignment, bool is_exact,
                CancelToken& cancel);
    /// Returns the load of a slice of the last update(); nullopt if its group has not answered or does not own it yet.
    const std::optional<RangeLoad>& at(std::size_t slice) const { return slices_[slice].load; }
    /// Returns the loads of all slices. Fails with 57P03 if one is unknown.
    Result<std::vector<RangeLoad>> all() const;

  private:
    struct Slice {
        AssignedKeys range;
        std::optional<RangeLoad> load;
    };

    /// Replaces slices_, and keeps the loads of those that are unchanged.
    void follow(const ShardAssignment& assignment);
    /// Returns the positions of the slices to measure, ascending.
    std::set<std::size_t> choose(bool is_exact);

    std::vector<Slice> slices_;
    std::vector<std::string> busy_keys_;
    std::size_t next_in_turn_ = 0;
};

}  // namespace aerolith
