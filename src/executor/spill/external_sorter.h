#pragma once

#include "executor/keys/key_batch.h"
#include "executor/spill/memory_budget.h"
#include "executor/spill/row_run.h"
#include "executor/spill/row_store.h"
#include "executor/spill/sort_keys.h"

namespace aerolith {

/// A stable sort of rows by their encoded keys, in memcmp order. Sorts in memory if the rows fit, and otherwise merges
/// sorted runs from disk. With a `bound`, only that many leading rows are kept (top-N).
class ExternalSorter {
  public:
    ExternalSorter(std::vector<Type> types, TempSpace& temp, EvalContext& eval, std::size_t memory,
                   std::uint64_t bound = UINT64_MAX);

    Status add(const Chunk& rows, const KeyBatch& keys);
    /// Pushes the rows in order. If `with_keys`, appends their keys as a last column, valid as long as the sorter.
    Status finish(PushTarget& target, bool with_keys = false);

    /// Writes the remaining rows as a run and transfers all runs to `to`, checking the interrupts of `to`. This sorter
    /// must not be used afterwards.
    Status hand_over(ExternalSorter& to);

    enum class Method : std::uint8_t { kInMemory, kFirstRows, kExternal };
    Method method() const;
    std::uint64_t disk_bytes() const { return disk_bytes_; }
    const MemoryBudget& budget() const { return budget_; }
    std::uint64_t rows() const { return rows_added_; }

  private:
    std::size_t bytes() const {
        return rows_.bytes() + arena_->bytes_reserved() + entries_.capacity() * sizeof(SortEntry);
    }
    Status make_room();
    void keep_first();
    Status write_run(EvalContext& eval);
    Chunk chunk_at(std::size_t begin, std::size_t end, bool with_keys) const;
    void discard_rows();

    TempSpace& temp_;
    EvalContext& eval_;
    MemoryBudget budget_;
    std::uint64_t bound_;
    RowStore rows_;
    std::unique_ptr<Arena> arena_ = std::make_unique<Arena>();
    std::vector<SortEntry> entries_;
    std::string threshold_;  // larger keys cannot be in the top N
    bool has_threshold_ = false;
    std::uint64_t rows_added_ = 0;
    std::shared_ptr<TempFile> file_;
    std::vector<RowRun> runs_;
    std::uint64_t disk_bytes_ = 0;
};

/// Returns the "Sort Method: ..." line of EXPLAIN ANALYZE.
std::string describe_sort(const ExternalSorter& sorter);

}  // namespace aerolith
