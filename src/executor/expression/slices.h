#pragma once

#include <numeric>

#include "executor/context.h"

namespace aerolith {

/// Marks a scope whose evaluation the caller will repeat with fewer rows if the values need too much memory. REQUIRES:
/// repeating the evaluation has no side effects.
class SlicedAttempt {
  public:
    explicit SlicedAttempt(ExecContext& context)
        : context_(context), outer_(std::exchange(context.worker.takes_slices, true)) {
        context.worker.needs_slices = false;
    }
    ~SlicedAttempt() { context_.worker.takes_slices = outer_; }
    SlicedAttempt(const SlicedAttempt&) = delete;
    SlicedAttempt& operator=(const SlicedAttempt&) = delete;

    /// Call after a failed evaluation. Returns true if it should be retried with fewer rows.
    bool failed() { return std::exchange(context_.worker.needs_slices, false); }

  private:
    ExecContext& context_;
    bool outer_;
};

/// Returns the selection of the rows [from, to).
inline Selection row_numbers(std::size_t from, std::size_t to) {
    Selection rows(to - from);
    std::iota(rows.begin(), rows.end(), static_cast<std::uint32_t>(from));
    return rows;
}

/// Returns the given rows of `chunk` without copying values.
inline Chunk select_rows(Chunk chunk, Selection rows) {
    chunk.select(std::make_shared<Selection>(std::move(rows)));
    return chunk;
}

/// Returns the rows [from, to) of `chunk` without copying values.
inline Chunk rows_between(const Chunk& chunk, std::size_t from, std::size_t to) {
    return select_rows(chunk, row_numbers(from, to));
}

/// Returns the values of row `at`.
inline std::vector<Value> row_of(const Chunk& rows, std::size_t at) {
    std::vector<Value> row;
    row.reserve(rows.columns.size());
    for (const Vector& column : rows.columns) row.push_back(column.value(at));
    return row;
}

/// Returns a chunk of the columns at the positions `slots`.
inline Chunk select_columns(const Chunk& chunk, const std::vector<std::uint32_t>& slots) {
    Chunk out{{}, chunk.size};
    for (const std::uint32_t slot : slots) out.columns.push_back(chunk.columns[slot]);
    return out;
}

}  // namespace aerolith
