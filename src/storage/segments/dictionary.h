#pragma once

#include <optional>

#include "storage/encoding/row_codec.h"
#include "types/vector.h"

namespace aerolith {

/// The dictionary of a variable-length column with few distinct values in a segment. Entries are sorted bytewise,
/// followed by NULL if the column contains it. Immutable.
class Dictionary {
  public:
    /// Appends a dictionary of `values` to `out` and sets `codes` to the code of each value. Returns false if
    /// dictionary encoding is not worthwhile, for example because there are too many distinct values.
    static bool write(std::span<const RowValue> values, std::vector<std::int64_t>& codes,
                      std::string& out);
    /// Decodes the output of write() and removes it from the front of `bytes`.
    explicit Dictionary(std::string_view& bytes);

    /// Returns the code of `value`, or nullopt if it is not in the dictionary.
    std::optional<std::uint32_t> find(const RowValue& value) const;
    /// Returns the values, indexed by code. See Vector::seal_as_dictionary().
    const Vector& entries() const { return entries_; }

  private:
    Vector entries_;
    std::span<const std::string_view> sorted_;  // points into entries_
};

}  // namespace aerolith
