#pragma once

#include <bit>

#include "executor/joins/join_filters.h"
#include "executor/operators/row_store.h"
#include "executor/spill/memory_budget.h"
#include "executor/spill/partitions.h"

namespace aerolith {

/// The build side of a hash join: rows, chained by the hash of their keys once all are there.
class HashJoinTable {
  public:
    static constexpr std::uint32_t kNone = UINT32_MAX;

    explicit HashJoinTable(std::vector<Type> types) : rows_(std::move(types)) {}

    void add(const Chunk& rows, const KeyBatch& keys, const Selection& chosen);
    /// Before the first look-up.
    void seal();
    /// Once it is sealed.
    std::size_t bytes() const {
        return rows_.bytes() + long_keys_.bytes_reserved() + entries_.capacity() * sizeof(Entry) +
               bucket_count() * sizeof(std::uint32_t) + entries_.size() / 4;
    }
    const RowStore& rows() const { return rows_; }
    std::size_t size() const { return rows_.size(); }
    std::size_t bucket_count() const {
        return std::bit_ceil(std::max<std::size_t>(entries_.size() * 2, 1024));
    }
    /// Loads what the look-ups of these hashes will touch, unless it is little anyway.
    void prefetch(std::span<const std::uint64_t> hashes) const;
    /// First row of the key, kNone when there is none; the others follow by next().
    std::uint32_t first(std::string_view key, std::uint64_t hash) const {
        return find(heads_[hash & (heads_.size() - 1)], PackedKey(key),
                    static_cast<std::uint32_t>(hash));
    }
    std::uint32_t next(std::uint32_t row) const {
        return find(entries_[row].next, entries_[row].key, entries_[row].hash);
    }
    void mark_matched(std::uint32_t row) { matched_[row] = true; }
    bool matched(std::uint32_t row) const { return matched_[row]; }
    /// Rows [from, to) as they were added.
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
    std::vector<Entry> entries_;            // by row
    std::vector<bool> complete_, matched_;  // by row
    std::vector<std::uint32_t> heads_;      // by hash
};

/// Fills a table within the memory of one hash. What does not fit goes to partitions: those from
/// `resident()` on are on disk, and ever more of them as rows come.
class HashJoinBuild final : public KeyedTarget {
  public:
    HashJoinBuild(std::vector<Type> types, int level, bool keep_incomplete, ExecContext& context)
        : types_(types),
          level_(level),
          keep_incomplete_(keep_incomplete),
          context_(context),
          budget_(context.hash_mem_bytes),
          table_(std::make_unique<HashJoinTable>(std::move(types))),
          spilled_(context.temp, level, context.hash_mem_bytes) {}

    Result<bool> push(Chunk& rows, const KeyBatch& keys) override;
    std::uint64_t wanted() const override { return UINT64_MAX; }

    HashJoinTable& table() { return *table_; }
    void forget_table() { table_ = std::make_unique<HashJoinTable>(types_); }
    std::size_t resident() const { return resident_; }
    Partitions& spilled() { return spilled_; }
    std::uint64_t rows() const { return table_->size() + spilled_.rows(); }
    const MemoryBudget& budget() const { return budget_; }
    /// The keys of the rows that come filter the join's left side, from finish() on.
    void filter_left_side(const PhysicalHashJoin& join) { filters_.emplace(join, 1, context_); }
    /// After the last row.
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
