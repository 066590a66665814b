#pragma once

#include <vector>

#include "types/vector.h"

namespace aerolith {

/// Maps rows to group numbers without encoding their keys. Applies if all key columns together pack into one 64-bit
/// word, with strings represented by their dictionary codes. Equal words belong to the same group, but one group may
/// have several words.
class GroupCache {
  public:
    explicit GroupCache(std::size_t max_bytes) : max_slots_(max_bytes / sizeof(Slot)) {}

    /// Sets groups[row] for each cached row and appends the other rows to `unknown`. Returns false if the cache does
    /// not apply: the values do not pack into a word, or `group_count` is 0 or too large.
    bool find(const std::vector<Vector>& values, std::size_t rows, std::size_t group_count,
              std::vector<std::uint32_t>& groups, Selection& unknown);
    /// Caches the group of a row that the last find() reported as unknown.
    void learn(std::uint32_t row, std::uint32_t group);

  private:
    static constexpr std::uint32_t kEmpty = UINT32_MAX;
    struct Slot {
        std::uint64_t word;
        std::uint32_t group;
    };
    /// How a column is packed. The cache is cleared when this changes.
    struct Column {
        Vector dictionary;
        bool has_nulls = false;
        int scale = -1;  // -1 unless the column is decimal
    };

    bool pack(const std::vector<Vector>& values, std::size_t rows);
    Slot& slot_of(std::uint64_t word);
    void clear(std::size_t slots);

    const std::size_t max_slots_;
    std::vector<Column> columns_;
    std::vector<std::uint64_t> words_;  // packed key of each row
    std::vector<Slot> slots_;
    int shift_ = 0;
    std::size_t used_ = 0;
};

}  // namespace aerolith
