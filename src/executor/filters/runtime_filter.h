#pragma once

#include <span>
#include <string>

#include "common/result.h"
#include "types/vector.h"

namespace aerolith {

/// The set of integer keys of one side of a join. It is an exact bitmap if the key range is narrow, and otherwise a
/// Bloom filter that reads one word per lookup. Immutable.
class RuntimeFilter {
  public:
    explicit RuntimeFilter(std::span<const std::int64_t> keys);
    /// Parses the output of encode(). Safe on untrusted input; fails with SQLSTATE 08P01.
    static Result<RuntimeFilter> decode(std::string_view bytes);
    std::string encode() const;
    std::size_t bytes() const { return words_.size() * sizeof(words_[0]); }

    /// Returns the smallest key. For an empty set, least() > greatest().
    std::int64_t least() const { return min_key_; }
    std::int64_t greatest() const { return max_key_; }
    /// Returns the positions of the rows whose value is in the set, possibly with some false positives.
    SelectionPtr matching(const Vector& values, std::size_t rows) const;

  private:
    RuntimeFilter() = default;

    std::int64_t min_key_ = INT64_MAX, max_key_ = INT64_MIN;
    bool is_exact_ = false;
    std::vector<std::uint64_t> words_;
};

/// Appends the non-NULL values among the first `rows` to `keys`. REQUIRES: they are stored as integers.
void append_filter_keys(const Vector& values, std::size_t rows, std::vector<std::int64_t>& keys);

}  // namespace aerolith
