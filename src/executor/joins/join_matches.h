#pragma once

#include "types/vector.h"

namespace aerolith {

/// Collects the right rows that a nested loop join finds for one chunk of left rows, so that the operators above it
/// receive whole batches instead of a chunk for each left row.
class JoinMatches {
  public:
    /// Larger chunks are not worth copying.
    static constexpr std::size_t kMaxAddedRows = 16;

    /// Copies `rows`, which match the left row `left`. REQUIRES: !is_full(), and rows.size <= kMaxAddedRows.
    void add(std::size_t left, const Chunk& rows);
    bool empty() const { return left_rows_.empty(); }
    bool is_full() const {
        return left_rows_.size() + kMaxAddedRows > kCapacity || bytes_ >= kVectorBytes;
    }
    /// Returns the joined rows in the order in which they were added, and empties the collection.
    Chunk take(const Chunk& left);

  private:
    static constexpr std::size_t kCapacity = 256;

    Selection left_rows_;
    std::vector<Vector> right_;
    std::size_t bytes_ = 0;
};

}  // namespace aerolith
