#pragma once

#include <optional>

#include "executor/spill/memory_budget.h"
#include "executor/spill/row_run.h"

namespace aerolith {

/// The rows [begin, end) of a spool, which are read as a unit.
struct RowPage {
    std::uint64_t begin = 0, end = 0;
    Chunk rows;
};
using RowPagePtr = std::shared_ptr<const RowPage>;

/// Returns the memory held by a chunk's vectors.
std::size_t memory_of(const Chunk& chunk);

/// A buffer of rows that can be read any number of times, like PostgreSQL's tuplestore. Rows beyond the memory limit
/// are written to a temporary file.
class RowSpool {
  public:
    RowSpool(std::vector<Type> types, TempSpace& temp, std::size_t memory)
        : types_(std::move(types)), temp_(temp), budget_(memory) {}

    Status add(const Chunk& rows);
    /// Call after the last add() and before reading.
    Status finish();
    /// Runs `source`, adds all its rows, and calls finish().
    Status fill(Operator& source);
    std::uint64_t rows() const { return rows_; }
    /// Returns the memory that the rows take.
    std::size_t bytes() const { return budget_.peak(); }
    const std::vector<Type>& types() const { return types_; }
    /// Pushes the rows in insertion order. Returns false if `target` stopped early.
    Result<bool> read(PushTarget& target, EvalContext& eval) const;

    /// Returns the number of pages, the units of random access. Call after finish(). Pages are numbered in row order,
    /// and the first pages_in_memory() are in memory.
    std::size_t pages() const { return page_begins_.size(); }
    std::size_t pages_in_memory() const { return chunks_.size(); }
    std::size_t page_of(std::uint64_t row) const;
    Result<RowPagePtr> page(std::size_t number) const;

  private:
    void keep(const Chunk& rows);
    std::vector<Type> types_;
    TempSpace& temp_;
    MemoryBudget budget_;
    std::vector<Chunk> chunks_;
    std::size_t full_bytes_ = 0;  // of all chunks but the last
    std::optional<RowWriter> writer_;
    RowRun on_disk_;
    std::uint64_t rows_ = 0;
    std::vector<std::uint64_t> page_begins_;
};

/// A target that appends all rows to a spool.
class SpoolTarget final : public RowSink {
  public:
    explicit SpoolTarget(RowSpool& spool) : spool_(spool) {}
    Result<bool> push(Chunk& chunk) override {
        TRY(spool_.add(chunk));
        return true;
    }

  private:
    RowSpool& spool_;
};

/// A target that appends rows to a spool until that has at least `bound`.
class BoundedSpoolTarget final : public PushTarget {
  public:
    BoundedSpoolTarget(RowSpool& spool, std::uint64_t bound) : spool_(spool), bound_(bound) {}
    Result<bool> push(Chunk& chunk) override {
        TRY(spool_.add(chunk));
        return spool_.rows() < bound_;
    }
    std::uint64_t wanted() const override {
        return bound_ == UINT64_MAX ? bound_ : bound_ - std::min(spool_.rows(), bound_ - 1);
    }

  private:
    RowSpool& spool_;
    const std::uint64_t bound_;
};

}  // namespace aerolith
