#pragma once

#include "executor/rows/table_format.h"

namespace aerolith {

/// Consumes one column from the front of `key` and stores it in `row` of `out`, unless `out` is null. Fails with
/// SQLSTATE XX001 if the key is corrupt. REQUIRES: is_decodable_key().
Status read_key_column(KeyReader& key, KeyColumnFormat format, Oid type, Vector* out,
                       std::size_t row);

/// Decodes table columns from the entries of an ordered index, for index-only scans (catalog/index_cover.h).
class EntryColumns {
  public:
    /// `output` lists attnums; columns that the index does not cover decode as NULL. All arguments must outlive this
    /// object.
    EntryColumns(const TableFormat& format, const IndexDescriptor& index,
                 const std::vector<std::int16_t>& output);

    /// Decodes `count` entries into `chunk`. Returns false if an entry lacks a column because it was written before a
    /// type change.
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
