#pragma once

#include "executor/overflow/stored_pieces.h"

namespace aerolith {

/// Describes which part a query needs of a value that is stored in chunks. Initially it needs no bytes.
class ValueWindow {
  public:
    /// Marks the part that `path` selects as needed. `operands` holds the value of each step's operand.
    void add(const DocumentPath& path, std::span<const Value> operands);

    /// Replaces `out` with bytes for which the expressions that have the paths return the same results as for the value
    /// itself, which has the type `type`.
    Status read(Type type, const ValueReference& reference, StoredPieces& chunks,
                std::string& out) const;

    /// The half-open range of the bytes that read() reads first. Only for an array may it read others afterwards.
    using Range = std::pair<std::uint64_t, std::uint64_t>;
    Range first_range(Type type, const ValueReference& reference) const;
    bool is_reference() const { return need_ == Need::kReference; }
    bool is_whole() const { return need_ == Need::kWhole; }

  private:
    /// `out` has the first chunk of the array.
    Status read_elements(std::uint64_t size, StoredPieces& chunks, std::string& out) const;

    /// The need that takes precedence, apart from `outline_bytes_`.
    enum class Need : std::uint8_t {
        kNothing,
        kElements,
        kWhole,
        kReference,
        kSubstring
    } need_ = Need::kNothing;
    std::uint64_t outline_bytes_ = 0;
    std::int64_t first_ = INT64_MAX,
                 last_ = INT64_MIN;  // inclusive subscripts, or positions that count from 1
};

}  // namespace aerolith
