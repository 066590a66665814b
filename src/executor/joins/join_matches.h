#pragma once

#include <span>

#include "types/vector.h"

namespace aerolith {

/// Collects the right rows that a nested loop join finds for one chunk of left rows, so that the operators above it
/// receive whole batches instead of a chunk for each left row.
class JoinMatches {
  public:
    /// `capacity` is the maximum number of rows. An eighth of it is the maximum size of an added chunk, because
    /// larger ones are not worth copying.
    explicit JoinMatches(std::size_t capacity) : capacity_(capacity) {}

    bool accepts(std::size_t rows) const { return rows <= capacity_ / 8; }
    /// Copies `rows` values of `columns`, which match the left row `left`. REQUIRES: !is_full() and accepts(rows).
    void add(std::size_t left, std::span<const Vector> columns, std::size_t rows);
    bool empty() const { return left_rows_.empty(); }
    bool is_full() const {
        return left_rows_.size() + capacity_ / 8 > capacity_ || bytes_ >= kVectorBytes;
    }
    /// Returns the joined rows in the order in which they were added, and empties the collection.
    Chunk take(const Chunk& left);

  private:
    std::size_t capacity_;
    Selection left_rows_;
    std::vector<Vector> right_;
    std::size_t bytes_ = 0;
};

}  // namespace aerolith
