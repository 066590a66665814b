#pragma once

#include <vector>

#include "types/vector.h"

namespace aerolith {

/// Finds the groups of rows whose values fit one word together, texts by their codes in a
/// dictionary, without making their keys. Equal words are the same group; several may be one.
class GroupCache {
  public:
    explicit GroupCache(std::size_t most_bytes) : most_slots_(most_bytes / sizeof(Slot)) {}

    /// Sets `groups` of the rows that it knows, and names the others. false: it is of no use for
    /// these values, or for so many groups.
    bool find(const std::vector<Vector>& values, std::size_t rows, std::size_t group_count,
              std::vector<std::uint32_t>& groups, Selection& unknown);
    /// Of a row that the last find() did not know.
    void learn(std::uint32_t row, std::uint32_t group);

  private:
    static constexpr std::uint32_t kEmpty = UINT32_MAX;
    struct Slot {
        std::uint64_t word;
        std::uint32_t group;
    };
    /// What the bits of a column mean.
    struct Column {
        Vector dictionary;
        bool has_nulls = false;
        int scale = -1;  // of decimals
    };

    bool pack(const std::vector<Vector>& values, std::size_t rows);
    Slot& slot_of(std::uint64_t word);
    void clear(std::size_t slots);

    const std::size_t most_slots_;
    std::vector<Column> columns_;
    std::vector<std::uint64_t> words_;  // by row
    std::vector<Slot> slots_;
    int shift_ = 0;
    std::size_t used_ = 0;
};

}  // namespace aerolith
