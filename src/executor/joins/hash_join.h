#pragma once

#include <mutex>

#include "executor/joins/hash_join_table.h"

namespace aerolith {

/// The build side of a hash join that parallel workers probe. If it does not fit in memory, the workers set the left rows
/// of its spilled partitions aside, and later join each of those partitions as a work unit of its own.
class SharedHashJoin {
  public:
    /// Runs the right side of the join, and seals its table with `run`. REQUIRES: the join is not RIGHT or FULL.
    static Result<std::unique_ptr<SharedHashJoin>> build(const PhysicalHashJoin& node,
                                                         ExecContext& context,
                                                         const PartRunner& run = {});
    SharedHashJoin(const PhysicalHashJoin& node, ExecContext& context)
        : build_(node, 0, false, context) {}

    HashJoinTable& table() { return build_.table(); }
    std::uint64_t rows() const { return build_.rows(); }
    /// Returns the number of partitions in memory. Those with higher numbers are spilled.
    std::size_t resident() const { return build_.resident(); }
    std::size_t spilled() const { return Partitions::kCount - resident(); }
    /// Returns the right rows of each partition that is spilled.
    const std::vector<RowRun>& right_runs() const { return right_runs_; }

    /// Makes the spilled() work units from `first` on those of the spilled partitions. They must start only after all
    /// work units with lower numbers have finished.
    void number_work_units(std::size_t first) { first_unit_ = first; }
    /// Returns the spilled partition that a work unit joins, or nullopt if its left rows come from the join's child.
    std::optional<std::size_t> partition_of(std::size_t unit) const {
        if (unit < first_unit_ || unit - first_unit_ >= spilled()) return std::nullopt;
        return resident() + unit - first_unit_;
    }
    /// Stores the left rows that a work unit has set aside, one run for each partition, in place of those of an earlier
    /// attempt. Thread-safe.
    void set_left_runs(std::size_t unit, std::vector<RowRun> runs);
    /// Returns the left rows of a spilled partition. Thread-safe.
    std::vector<RowRun> left_runs(std::size_t partition);

  private:
    HashJoinBuild build_;
    std::vector<RowRun> right_runs_;
    std::size_t first_unit_ = SIZE_MAX;
    std::mutex mutex_;
    std::map<std::size_t, std::vector<RowRun>> left_runs_;  // by work unit
};

}  // namespace aerolith
