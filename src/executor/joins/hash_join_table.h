#pragma once

#include <bit>

#include "executor/filters/join_filters.h"
#include "executor/spill/memory_budget.h"
#include "executor/spill/partitions.h"
#include "executor/spill/row_store.h"

namespace aerolith {

/// The hash table of a hash join's build side. Rows are added first, and seal() then chains them by key hash.
class HashJoinTable {
  public:
    static constexpr std::uint32_t kNone = UINT32_MAX;

    explicit HashJoinTable(std::vector<Type> types) : rows_(std::move(types)) {}

    /// Adds the rows at the positions `chosen`.
    void add(const Chunk& rows, const KeyBatch& keys, const Selection& chosen);
    /// Builds the bucket chains. Call after the last add() and before the first lookup.
    void seal();
    /// Returns the memory that the table will use once it is sealed.
    std::size_t bytes() const {
        return rows_.bytes() + long_keys_.bytes_reserved() + entries_.capacity() * sizeof(Entry) +
               bucket_count() * sizeof(std::uint32_t) + entries_.size() / 4;
    }
    const RowStore& rows() const { return rows_; }
    std::size_t size() const { return rows_.size(); }
    std::size_t bucket_count() const {
        return std::bit_ceil(std::max<std::size_t>(entries_.size() * 2, 1024));
    }
    /// Prefetches the memory that lookups of these hashes will touch. Does nothing for a small table.
    void prefetch(std::span<const std::uint64_t> hashes) const;
    /// Returns the first row with the key, or kNone. Use next() to get the others.
    std::uint32_t first(std::string_view key, std::uint64_t hash) const {
        return find(heads_[hash & (heads_.size() - 1)], PackedKey(key),
                    static_cast<std::uint32_t>(hash));
    }
    /// Returns the next row with the same key as `row`, or kNone.
    std::uint32_t next(std::uint32_t row) const {
        return find(entries_[row].next, entries_[row].key, entries_[row].hash);
    }
    void mark_matched(std::uint32_t row) { matched_[row] = true; }
    bool matched(std::uint32_t row) const { return matched_[row]; }
    /// Returns the rows [from, to) in insertion order, and stores their keys in `keys`.
    Chunk rows_between(std::size_t from, std::size_t to, KeyBatch& keys) const;

  private:
    struct Entry {
        PackedKey key;
        std::uint32_t hash, next;
    };
    std::uint32_t find(std::uint32_t row, const PackedKey& key, std::uint32_t hash) const {
        while (row != kNone && (entries_[row].hash != hash || entries_[row].key != key))
            row = entries_[row].next;
        return row;
    }

    RowStore rows_;
    Arena long_keys_;
    std::vector<Entry> entries_;            // indexed by row
    std::vector<bool> complete_, matched_;  // per row; complete: no NULL in the key
    std::vector<std::uint32_t> heads_;      // first row of each bucket
};

/// Builds a HashJoinTable within `hash_mem_bytes`, as in a hybrid hash join. On overflow, the partitions numbered
/// resident() and higher are spilled to disk, and resident() shrinks as more rows arrive.
class HashJoinBuild final : public KeyedTarget {
  public:
    /// `level` is the recursion depth of spilling. `keep_incomplete` keeps rows with a NULL key, for RIGHT and FULL
    /// joins.
    HashJoinBuild(std::vector<Type> types, int level, bool keep_incomplete, ExecContext& context)
        : types_(types),
          level_(level),
          keep_incomplete_(keep_incomplete),
          context_(context),
          budget_(context.settings.hash_mem_bytes),
          table_(std::make_unique<HashJoinTable>(std::move(types))),
          spilled_(context.temp, level, context.settings.hash_mem_bytes) {}

    Result<bool> push(Chunk& rows, const KeyBatch& keys) override;
    std::uint64_t wanted() const override { return UINT64_MAX; }

    HashJoinTable& table() { return *table_; }
    void release_table() { table_ = std::make_unique<HashJoinTable>(types_); }
    /// Returns the number of partitions that are in memory.
    std::size_t resident() const { return resident_; }
    Partitions& spilled() { return spilled_; }
    std::uint64_t rows() const { return table_->size() + spilled_.rows(); }
    const MemoryBudget& budget() const { return budget_; }
    /// Collects the keys of the incoming rows, which finish() publishes as runtime filters for the join's left side.
    void filter_left_side(const PhysicalHashJoin& join) { filters_.emplace(join, 1, context_); }
    /// Seals the table and publishes the filters. Call after the last row.
    void finish();

  private:
    Status route(const Chunk& rows, const KeyBatch& keys);
    Status shrink();

    std::vector<Type> types_;
    int level_;
    bool keep_incomplete_;
    ExecContext& context_;
    MemoryBudget budget_;
    std::unique_ptr<HashJoinTable> table_;
    std::size_t resident_ = Partitions::kCount;
    Partitions spilled_;
    std::optional<JoinFilters> filters_;
};

}  // namespace aerolith
