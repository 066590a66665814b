#pragma once

#include "executor/rows/table_format.h"

namespace aerolith {

/// TableFormat::index_entry() for all rows of a chunk, a column at a time: of indexes that have nothing but integers,
/// dates and times in ascending order, as most do.
class IntegerEntries {
  public:
    /// `rows`: the live columns. false: the index is of another kind, a value is NULL, or the keys differ in size.
    bool encode(const TableFormat& format, const IndexDescriptor& index, const Chunk& rows,
                const std::string_view* row_keys);

    /// Key and value of each, side by side.
    std::string_view entries() const { return bytes_; }
    std::size_t key_bytes() const { return key_bytes_; }
    std::size_t entry_bytes() const { return entry_bytes_; }

  private:
    std::string bytes_;
    std::size_t key_bytes_ = 0, entry_bytes_ = 0;
};

}  // namespace aerolith
