#pragma once

#include "executor/aggregate/aggregate_feed.h"
#include "executor/aggregate/group_cache.h"
#include "executor/spill/memory_budget.h"
#include "executor/spill/partitions.h"

namespace aerolith {

/// What a chunk holds for a GroupTable.
enum class GroupInput : std::uint8_t {
    kRows,
    kStates,  ///< partial aggregates, in the format of GroupTable::emit_states()
};
inline constexpr std::array kGroupInputs{GroupInput::kRows, GroupInput::kStates};

/// Receives the input for which a full GroupTable has no group.
class GroupOverflow {
  public:
    virtual ~GroupOverflow() = default;
    /// `parts` lists the rows of `input` for each Partitions::part_of() of level 0.
    virtual Status add(const Chunk& input, GroupInput kind,
                       std::array<Selection, Partitions::kCount> parts) = 0;
};

/// The hash table of a hash aggregation: groups with their key values and aggregate states. Once it exceeds
/// `hash_mem_bytes` it accepts no new groups, and spills their rows to partitions that are aggregated later.
class GroupTable final : public KeyedTarget {
  public:
    /// `value_slots` are the input columns that hold the group keys. `level` is the recursion depth of spilling.
    GroupTable(const AggregateSteps& steps, const std::vector<Type>& group_types,
               const std::vector<std::uint32_t>& value_slots, int level, ExecContext& context);

    /// Makes the table full at about `max_groups` groups, and pass input to `overflow` instead of spilling it.
    void divert(std::size_t max_groups, GroupOverflow& overflow);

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
    /// Returns the numbers of the groups for each Partitions::part_of() of level 0.
    std::array<Selection, Partitions::kCount> groups_by_partition() const;
    /// Merges the `groups` of another table of the same aggregation into this one, and removes them from the list. Those
    /// that this table lacks stay in the list unless `adds_groups`. `other` must outlive this table. Several threads may
    /// merge different groups of it. REQUIRES: every aggregate has a combine function.
    Status combine(const GroupTable& other, Selection& groups, bool adds_groups);
    /// Merges partial aggregates from another node, in the format of emit_states().
    Status combine_states(Chunk& rows, const KeyBatch& keys);
    /// Pushes one row per group: the key values, then each state serialized as bytea. REQUIRES: every aggregate's state
    /// can be serialized.
    Status emit_states(PushTarget& target);
    /// Returns true if the table has reached its memory limit.
    bool full() const { return frozen_; }
    /// Pushes one result row per group. Returns false if `target` needs no more rows.
    Result<bool> emit(PushTarget& target);

    Partitions& spilled(GroupInput kind) {
        return kind == GroupInput::kRows ? spilled_ : spilled_states_;
    }
    const MemoryBudget& budget() const { return budget_; }

  private:
    /// In groups_, this plus a partition stands for a row that has no group.
    static constexpr std::uint32_t kAbsent = UINT32_MAX - Partitions::kCount;

    std::size_t bytes() const;
    /// Stores the group of each key in `groups`, and returns the positions of the keys for which it added one.
    Selection find_groups(const KeyBatch& keys, std::vector<std::uint32_t>& groups);
    /// Removes the rows without a group from `rows` and from groups_. `keys` is used only for spilling.
    Status set_aside(Chunk& rows, GroupInput kind, const KeyBatch& keys);
    std::vector<RowsOfGroup> rows_by_group() const;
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
    std::vector<std::byte*> states_;
    RowStore values_;
    std::vector<AggregateFeed> feeds_;
    bool frozen_ = false;
    std::size_t max_groups_ = SIZE_MAX;
    GroupOverflow* overflow_ = nullptr;
    std::size_t chunks_to_divert_ = 0;  // without a lookup, because most have failed
    Partitions spilled_, spilled_states_;
    std::vector<std::uint32_t> groups_;  // group of each row in the current chunk
};

}  // namespace aerolith
