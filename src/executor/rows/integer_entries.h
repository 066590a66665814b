#pragma once

#include "executor/rows/table_format.h"

namespace aerolith {

/// A vectorized TableFormat::index_entry() for all rows of a chunk. Handles the common case of an index with only
/// ascending integer, date and timestamp columns.
class IntegerEntries {
  public:
    /// Encodes the entries of `rows`, which has the live columns. Returns false if the index is not supported, a value
    /// is NULL, or the row keys differ in size.
    bool encode(const TableFormat& format, const IndexDescriptor& index, const Chunk& rows,
                const std::string_view* row_keys);

    /// Returns the entries back to back, each a key followed by its value.
    std::string_view entries() const { return bytes_; }
    std::size_t key_bytes() const { return key_bytes_; }
    std::size_t entry_bytes() const { return entry_bytes_; }

  private:
    std::string bytes_;
    std::size_t key_bytes_ = 0, entry_bytes_ = 0;
};

}  // namespace aerolith
