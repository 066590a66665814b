#pragma once

#include <span>

#include "types/vector.h"

namespace aerolith {

/// The integers that one side of a join has as keys: exactly, a bit for each of their range, where
/// that is narrow enough, else as a Bloom filter that takes one word for a look. Immutable.
class RuntimeFilter {
  public:
    explicit RuntimeFilter(std::span<const std::int64_t> keys);

    /// Without keys the least is above the greatest.
    std::int64_t least() const { return least_; }
    std::int64_t greatest() const { return greatest_; }
    /// All rows whose value is among the keys, and few others.
    SelectionPtr matching(const Vector& values, std::size_t rows) const;

  private:
    std::int64_t least_ = INT64_MAX, greatest_ = INT64_MIN;
    bool is_exact_ = false;
    std::vector<std::uint64_t> words_;
};

/// Those of the first `rows` values that are not NULL. REQUIRES: they are stored as integers.
void append_filter_keys(const Vector& values, std::size_t rows, std::vector<std::int64_t>& keys);

}  // namespace aerolith
