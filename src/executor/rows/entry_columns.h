#pragma once

#include "executor/rows/table_format.h"

namespace aerolith {

/// Takes a column from the front of a key, into `out` unless that is null. XX001: the key is damaged.
/// REQUIRES: is_readable_key().
Status read_key_column(KeyReader& key, KeyColumnFormat format, Oid type, Vector* out,
                       std::size_t row);

/// Reads columns of a table out of the entries of an ordered index (catalog/index_cover.h).
class EntryColumns {
  public:
    /// `output`: by attnum; a column that the index does not cover is NULL. All must outlive this.
    EntryColumns(const TableFormat& format, const IndexDescriptor& index,
                 const std::vector<std::int16_t>& output);

    /// false: some entry does not have them, as it was written before a type changed.
    Result<bool> decode(const std::string_view* keys, const std::string_view* values,
                        std::size_t count, const std::vector<Type>& types, Chunk& chunk) const;

  private:
    enum class Source : std::uint8_t { kValue, kKey, kRowKey, kNone };

    Vector* target(std::int16_t number, Source source, Chunk& chunk) const;
    Status read_row_key(std::string_view key, std::string_view value, Chunk& chunk,
                        std::size_t row) const;
    Result<bool> read_stored(std::string_view stored, Chunk& chunk, std::size_t row) const;

    const TableFormat& format_;
    const IndexDescriptor& index_;
    const std::vector<std::int16_t>& output_;
    std::vector<Source> sources_;  // by slot
};

}  // namespace aerolith
