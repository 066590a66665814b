#pragma once

#include "executor/aggregate/aggregate_feed.h"
#include "executor/aggregate/group_cache.h"
#include "executor/spill/memory_budget.h"
#include "executor/spill/partitions.h"

namespace aerolith {

/// The hash table of a hash aggregation: groups with their key values and aggregate states. Once it exceeds
/// `hash_mem_bytes` it accepts no new groups, and spills their rows to partitions that are aggregated later.
class GroupTable final : public KeyedTarget {
  public:
    /// `value_slots` are the input columns that hold the group keys. `level` is the recursion depth of spilling.
    GroupTable(const AggregateSteps& steps, const std::vector<Type>& group_types,
               const std::vector<std::uint32_t>& value_slots, int level, ExecContext& context);

    Result<bool> push(Chunk& rows, const KeyBatch& keys) override;
    /// Like push(), but takes the unencoded `values` of the group keys, and encodes them only for rows that miss the
    /// GroupCache. `keys` is scratch space.
    Result<bool> push_values(Chunk& rows, std::vector<Vector> values, const KeyEncoder& encoder,
                             KeyBatch& keys);
    std::uint64_t wanted() const override { return UINT64_MAX; }
    /// Adds all rows to the single group of an aggregation without GROUP BY.
    Result<bool> push_to_one_group(Chunk& rows);
    void add_empty_group();
    std::size_t size() const { return states_.size(); }
    /// Merges another table of the same aggregation into this one. REQUIRES: every aggregate has a combine function.
    Status combine(std::unique_ptr<GroupTable> other);
    /// Merges partial aggregates from another node, in the format of emit_states().
    Status combine_states(const Chunk& rows, const KeyBatch& keys);
    /// Pushes one row per group: the key values, then each state serialized as bytea. REQUIRES: every aggregate's state
    /// can be serialized.
    Status emit_states(PushTarget& target);
    /// Returns true if the table has reached its memory limit.
    bool full() const { return frozen_; }
    /// Pushes one result row per group. Returns false if `target` needs no more rows.
    Result<bool> emit(PushTarget& target);

    Partitions& spilled() { return spilled_; }
    const MemoryBudget& budget() const { return budget_; }

  private:
    std::size_t bytes() const;
    Status feed(const Chunk& rows);
    Result<Chunk> results_from(std::size_t begin);
    Chunk states_from(std::size_t begin) const;
    void gather_values(std::size_t begin, Chunk& out) const;
    void freeze_when_full();
    void keep_values(const Chunk& rows, Selection fresh);

    const AggregateSteps& steps_;
    const std::vector<std::uint32_t>& value_slots_;
    ExecContext& context_;
    MemoryBudget budget_;
    KeyTable keys_;
    GroupCache cache_;
    std::unique_ptr<Arena> arena_ = std::make_unique<Arena>();
    std::vector<std::unique_ptr<Arena>> taken_over_;  // hold the states of merged tables
    std::vector<std::byte*> states_;
    RowStore values_;
    std::vector<AggregateFeed> feeds_;
    bool frozen_ = false;
    Partitions spilled_;
    std::vector<std::uint32_t> groups_;  // group of each row in the current chunk
};

}  // namespace aerolith
