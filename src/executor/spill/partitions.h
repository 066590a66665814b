#pragma once

#include <array>
#include <optional>

#include "executor/spill/keyed_rows.h"

namespace aerolith {

/// Spills rows to disk, partitioned by bits of their key's hash, for a hash table that does not fit in memory. Each
/// partition is processed separately later. One that is still too large is partitioned again at the next level, which
/// uses other bits.
class Partitions {
  public:
    static constexpr std::size_t kCount = 32;
    /// The maximum recursion depth of partitioning. Going deeper does not help, because the remaining keys are equal.
    static constexpr int kMaxLevel = 6;

    Partitions(TempSpace& temp, int level, std::size_t memory)
        : temp_(temp), level_(level), memory_(memory) {}

    static std::size_t part_of(std::uint64_t hash, int level) {
        return hash >> (59 - 5 * std::min(level, 11)) & (kCount - 1);
    }
    std::size_t part_of(std::uint64_t hash) const { return part_of(hash, level_); }

    /// Stores the rows at the positions `chosen`, with their keys.
    Status add(const Chunk& rows, const KeyBatch& keys, const Selection& chosen);
    std::uint64_t rows() const { return rows_; }
    std::uint64_t disk_bytes() const { return disk_bytes_; }
    int level() const { return level_; }
    /// Flushes and returns one run per partition, including the empty ones.
    Result<std::vector<RowRun>> finish();

  private:
    TempSpace& temp_;
    int level_;
    std::size_t memory_;
    std::shared_ptr<TempFile> file_;
    std::array<std::optional<RowWriter>, kCount> writers_;
    std::uint64_t rows_ = 0;
    std::uint64_t disk_bytes_ = 0;
};

/// Resource usage of a hash aggregation or a hash DISTINCT, for EXPLAIN ANALYZE.
struct HashUsage {
    std::size_t batches = 0, kilobytes = 0;
    std::uint64_t disk_bytes = 0;

    std::string describe() const;
};

/// Returns true if a spilled partition should be partitioned again. It received `rows` rows out of the `of` rows that
/// were partitioned at recursion depth `level`.
inline bool worth_repartitioning(std::uint64_t rows, std::uint64_t of, int level) {
    return level < Partitions::kMaxLevel && rows < of - of / 10;
}

}  // namespace aerolith
