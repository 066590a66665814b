#pragma once

#include "copy/compression.h"
#include "copy/copy_column.h"
#include "copy/parquet/format.h"
#include "copy/parquet/thrift.h"
#include "types/type_info.h"
#include "types/vector.h"

namespace aerolith::parquet {

/// Encodes the values of one SQL column as the column chunks of a file: plain values in compressed pages with checksums.
/// An array becomes a list. A type without an exact counterpart becomes a string, or JSON if it is composite.
class ColumnWriter {
  public:
    /// `format` must outlive the writer.
    ColumnWriter(const CopyColumn& column, FileCompression compression,
                 const FormatSettings& format);

    /// Appends the column's SchemaElements.
    void describe(std::vector<ThriftStruct>& schema) const;
    /// Adds a row. Fails for a value that the column's Parquet type cannot hold.
    Status add(const Vector& values, std::size_t row);
    /// Returns the size of the current chunk, in bytes.
    std::size_t buffered_bytes() const {
        return pages_.size() + values_.size() + definitions_.size();
    }
    /// Returns the size of the current chunk's finished pages before compression, in bytes.
    std::int64_t plain_bytes() const { return plain_bytes_; }
    Status finish_page();
    /// Moves the finished pages to `out`, and returns their ColumnChunk. `offset` is their position in the file.
    ThriftStruct take_chunk(std::uint64_t offset, std::string& out);

  private:
    void add_levels(int repetition, int definition);
    Status add_value(Datum value);
    Status append_plain(Datum value, std::string& out) const;
    ThriftStruct chunk_statistics() const;

    const std::string name_;
    const FileCompression compression_;
    const FormatSettings& format_;
    bool is_list_ = false;
    Type type_;  // of the scalars, without domains
    const TypeInfo* info_ = nullptr;
    Storage storage_ = Storage::kByteArray;
    logical::Kind annotation_ = logical::kString;
    std::size_t width_ = 0;  // for kFixedBytes

    // The current page.
    std::vector<std::uint8_t> repetitions_, definitions_;
    std::string values_;  // a Boolean takes a byte here
    // The current chunk.
    std::string pages_;
    std::int64_t entries_ = 0, nulls_ = 0, plain_bytes_ = 0;
    Value min_, max_;
    bool has_bounds_ = true;
};

}  // namespace aerolith::parquet
