#pragma once

#include <bit>

#include "common/prefetch.h"
#include "executor/filters/join_filters.h"
#include "executor/joins/spatial_index.h"
#include "executor/spill/memory_budget.h"
#include "executor/spill/partitions.h"
#include "executor/spill/row_store.h"

namespace aerolith {

/// Calls `work` for each number in [0, parts), possibly on several threads, and returns the first error.
using PartRunner =
    std::function<Status(std::size_t parts, const std::function<Status(std::size_t)>& work)>;

/// The hash table of a hash join's build side. Rows are added first, and seal() then sorts their entries by bucket, so
/// that a lookup reads adjacent memory however many rows have the key (Birler et al., "Simple, Efficient, and Robust Hash
/// Tables for Join Processing", DaMoN 2024).
class HashJoinTable {
  public:
    struct Entry {
        PackedKey key;
        std::uint32_t hash, row;
    };

    /// `join` and `context` must outlive seal().
    HashJoinTable(const PhysicalHashJoin& join, ExecContext& context)
        : join_(join), context_(context), rows_(join.child(1).types) {}

    /// Adds the rows at the positions `chosen`.
    void add(const Chunk& rows, const KeyBatch& keys, const Selection& chosen);
    /// Builds the buckets, those of a large table with `run` if that is set, or the index of a spatial join. Call after the
    /// last add() and before the first lookup.
    Status seal(const PartRunner& run = {});
    /// Returns the memory that the table needs while it is sealed.
    std::size_t bytes() const {
        return rows_.bytes() + long_keys_.bytes_reserved() + size() * 2 * sizeof(Entry) +
               bucket_count() * sizeof(std::uint32_t) + size() / 4 +
               (join_.spatial ? size() * SpatialIndex::kBytesPerRow : 0);
    }
    const RowStore& rows() const { return rows_; }
    std::size_t size() const { return rows_.size(); }
    std::size_t bucket_count() const {
        return std::bit_ceil(std::max<std::size_t>(size() * 3 / 2, 1024));
    }
    /// Returns the entries that may have a key with this hash, the last added first.
    std::span<const Entry> bucket(std::uint64_t hash) const {
        const std::uint32_t* start = start_of(hash);
        return {entries_.get() + start[0], entries_.get() + start[1]};
    }
    /// Replaces the buckets in a spatial join.
    const SpatialIndex& spatial_index() const { return spatial_index_; }
    /// Prefetches for the lookups that follow that of hashes[at]. Does nothing for a small table.
    void prefetch_after(std::span<const std::uint64_t> hashes, std::size_t at) const {
        constexpr std::size_t kRowsInCache = 8192, kStep = 8;
        if (size() <= kRowsInCache || at + 2 * kStep >= hashes.size()) return;
        prefetch_memory(start_of(hashes[at + 2 * kStep]));
        prefetch_memory(entries_.get() + *start_of(hashes[at + kStep]));
    }
    void mark_matched(std::uint32_t row) { matched_[row] = true; }
    bool matched(std::uint32_t row) const { return matched_[row]; }
    /// Returns the rows [from, to) in insertion order, and stores their keys in `keys`. REQUIRES: the table is not sealed.
    Chunk rows_between(std::size_t from, std::size_t to, KeyBatch& keys) const;

  private:
    /// The row of an entry that has a NULL in its key.
    static constexpr std::uint32_t kIncomplete = UINT32_MAX;

    std::uint32_t* start_of(std::uint64_t hash) const {
        return starts_.get() + (static_cast<std::uint32_t>(hash) >> shift_);
    }
    Status build_spatial_index();
    /// Sorts the entries [begin, end), which are those of the `count` buckets from `first` on.
    void fill_buckets(std::uint32_t begin, std::uint32_t end, std::size_t first, std::size_t count);

    const PhysicalHashJoin& join_;
    ExecContext& context_;
    RowStore rows_;
    SpatialIndex spatial_index_;
    Arena long_keys_;
    std::vector<std::vector<Entry>> added_;  // until seal(): by row, in blocks of kVectorSize
    std::unique_ptr<Entry[]> entries_;
    std::unique_ptr<std::uint32_t[]> starts_;  // of each bucket in entries_, and the end
    int shift_ = 0;
    std::vector<bool> matched_;  // per row
};

/// Builds a HashJoinTable within `hash_mem_bytes`, as in a hybrid hash join. On overflow, the partitions numbered
/// resident() and higher are spilled to disk, and resident() shrinks as more rows arrive.
class HashJoinBuild final : public KeyedTarget {
  public:
    /// `level` is the recursion depth of spilling. `keep_incomplete` keeps rows with a NULL key, for RIGHT and FULL
    /// joins.
    HashJoinBuild(const PhysicalHashJoin& join, int level, bool keep_incomplete,
                  ExecContext& context)
        : join_(join),
          level_(level),
          keep_incomplete_(keep_incomplete),
          context_(context),
          budget_(context.settings.hash_mem_bytes),
          table_(std::make_unique<HashJoinTable>(join, context)),
          spilled_(context.temp, level, context.settings.hash_mem_bytes) {}

    Result<bool> push(Chunk& rows, const KeyBatch& keys) override;
    std::uint64_t wanted() const override { return UINT64_MAX; }

    HashJoinTable& table() { return *table_; }
    void release_table() { table_ = std::make_unique<HashJoinTable>(join_, context_); }
    /// Returns the number of partitions that are in memory.
    std::size_t resident() const { return resident_; }
    Partitions& spilled() { return spilled_; }
    std::uint64_t rows() const { return table_->size() + spilled_.rows(); }
    const MemoryBudget& budget() const { return budget_; }
    /// Collects the keys of the incoming rows, which finish() publishes as runtime filters for the join's left side.
    void filter_left_side() { filters_.emplace(join_, 1, context_); }
    /// Seals the table and publishes the filters. Call after the last row.
    Status finish(const PartRunner& run = {});

  private:
    Status route(const Chunk& rows, const KeyBatch& keys);
    Status shrink();

    const PhysicalHashJoin& join_;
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
