#pragma once

#include "executor/aggregate/aggregate_step.h"
#include "executor/spill/external_sorter.h"

namespace aerolith {

/// The rows of a chunk that belong to one group.
struct RowsOfGroup {
    std::uint32_t group;
    SelectionPtr rows;  ///< null: all rows
};

/// Feeds input rows to the states of one aggregate call, applying its FILTER, DISTINCT and ORDER BY.
class AggregateFeed {
  public:
    AggregateFeed(const AggregateStep& step, Arena& arena, ExecContext& context)
        : step_(step), arena_(arena), context_(context) {}

    /// Aggregates a chunk. Row i belongs to group groups[i], whose states are at states[groups[i]].
    /// `by_group` is empty, or lists the rows of each group.
    Status add(const Chunk& rows, const std::vector<std::uint32_t>& groups,
               std::span<const RowsOfGroup> by_group, const std::vector<std::byte*>& states);
    /// Aggregates the rows that were buffered for sorting. Call after the last add().
    Status finish(const std::vector<std::byte*>& states);

    /// Returns the memory used by the hash set of DISTINCT values.
    std::size_t bytes() const { return seen_ ? seen_->bytes() : 0; }
    /// Stops the hash set of DISTINCT values from growing. New values are deduplicated by an external sort instead.
    void freeze() { frozen_ = true; }

  private:
    struct Input;
    Status filter(Input& input) const;
    Status evaluate_arguments(Input& input) const;
    static void drop_nulls(Input& input);
    /// Keeps only the rows whose values are new to their group. After freeze(), rows with new values go to the sorter
    /// instead.
    Status drop_duplicates(Input& input);
    Status sort_later(const Input& input, const Selection& rows);
    Status update(const std::vector<Vector>& arguments, const std::vector<std::uint32_t>& groups,
                  const std::vector<std::byte*>& states);
    Status update_by_group(const std::vector<Vector>& arguments, std::size_t count,
                           std::span<const RowsOfGroup> by_group,
                           const std::vector<std::byte*>& states);

    const AggregateStep& step_;
    Arena& arena_;
    ExecContext& context_;
    std::unique_ptr<KeyTable> seen_;
    bool frozen_ = false;
    std::unique_ptr<ExternalSorter> sorter_;
    KeyBatch sort_keys_;
    std::vector<std::byte*> targets_;  // state of each row in the current chunk
};

/// Fails with SQLSTATE 53200 if `bytes` of aggregate states exceed a quarter of the machine's memory. States cannot be
/// spilled, so work_mem does not limit them.
Status check_state_memory(std::size_t bytes);

}  // namespace aerolith
