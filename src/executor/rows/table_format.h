#pragma once

#include <memory>
#include <string>
#include <vector>

#include "catalog/descriptors.h"
#include "storage/encoding/key_codec.h"
#include "storage/encoding/key_value.h"
#include "storage/encoding/row_codec.h"
#include "types/vector.h"

namespace aerolith {

class RowShape;

/// An encoded index entry. For a unique entry, the row's key is in the value instead of the key.
struct IndexEntry {
    std::string key;
    std::string value;
    bool unique = false;  // the key must not occur twice
};

/// Encodes and decodes the stored rows and index entries of one table version. A row's layout version is the number of
/// columns, including dropped ones, that the table had when the row was written; later columns are missing from it.
/// Immutable. Plans keep it together with the table's descriptor.
class TableFormat {
  public:
    explicit TableFormat(RelationPtr table);

    const RelationDescriptor& table() const { return *table_; }
    bool has_hidden_key() const { return table_->key_columns.empty(); }

    /// Encodes row `row` of a chunk that has the live columns in order. Dropped columns are stored as NULL.
    void encode_row(const Chunk& chunk, std::size_t row, std::string& out) const;
    /// Replaces `out` with the row's storage key, built from its key columns or, if there are none, from `row_id`.
    void encode_key(const Chunk& chunk, std::size_t row, std::int64_t row_id,
                    std::string& out) const;
    /// Returns the attnums of the live (not dropped) columns, in the order that chunks have them.
    const std::vector<std::int16_t>& live_columns() const { return live_; }
    /// Returns the stored form of one value of a chunk that has the live columns. It points into the chunk.
    RowValue stored_column(const Chunk& chunk, std::int16_t number, std::size_t row) const;

    /// A column whose large values are stored out of line, as with TOAST.
    struct LargeColumn {
        std::int16_t number;
        std::optional<std::size_t> position;  // among live columns; nullopt if dropped
    };
    const std::vector<LargeColumn>& large_columns() const { return large_columns_; }
    /// Returns whether large_columns() has the column with this attnum.
    bool is_large_column(std::int16_t number) const {
        return number > 0 && is_large_[static_cast<std::size_t>(number) - 1];
    }

    using Entry = IndexEntry;
    /// Returns the entry of a row in an ordered index. `row_key` is its full storage key, and `computed` holds the
    /// values of the index's expression columns in order.
    Entry index_entry(const IndexDescriptor& index, const Chunk& chunk, std::size_t row,
                      std::string_view row_key, const std::vector<Value>& computed) const;
    /// Stores the index entry of a row in `entry`, reusing its memory. Otherwise like the overload that returns an
    /// Entry.
    void index_entry(const IndexDescriptor& index, const Chunk& chunk, std::size_t row,
                     std::string_view row_key, const std::vector<Value>& computed,
                     Entry& entry) const;
    /// Returns the storage key of the row that an entry points to.
    Result<std::string> row_key_of(std::string_view entry_key, std::string_view entry_value) const;

    /// Decodes `count` stored rows into `chunk`. `output` lists the attnums to decode, which may include system columns
    /// and kRowKeyColumn. If `loan` is set, it keeps the rows alive and values are not copied. Large values are
    /// returned as references; see OverflowReader.
    Status decode(const std::string_view* keys, const std::string_view* rows, std::size_t count,
                  const std::vector<std::int16_t>& output, const std::vector<Type>& types,
                  Chunk& chunk, const std::shared_ptr<const void>& loan = nullptr) const;
    /// Stores a system column of one row in `out`. `deleter` is the value of xmax.
    void set_system_column(std::int16_t number, std::string_view key, std::string_view bytes,
                           std::int32_t deleter, Vector& out, std::size_t row) const;

    const std::shared_ptr<const RowShape>& shape() const { return shape_; }

    static KeyColumnFormat key_format(const IndexColumn& column);

  private:
    Result<const RowLayout*> layout_for(std::string_view row) const;
    Status decode_column(std::span<const std::string_view> rows, const RowLayout& layout,
                         std::int16_t number, Vector& out, std::size_t at, bool copies) const;
    void append_columns(const IndexDescriptor& index, const Chunk& chunk, std::size_t row,
                        const std::vector<Value>& computed, std::string& out, bool& has_null) const;

    RelationPtr table_;
    std::shared_ptr<const RowShape> shape_;
    std::vector<std::int16_t> live_;
    std::vector<LargeColumn> large_columns_;
    std::vector<bool> is_large_;      // by attnum - 1
    std::vector<int> live_position_;  // by attnum: position in live_, -1 dropped
    std::vector<Value> missing_;      // by attnum - 1
};

using TableFormatPtr = std::shared_ptr<const TableFormat>;

/// Returns the format of a table from a per-thread cache.
TableFormatPtr table_format(const RelationPtr& table);
/// Empties the caches of all threads, so that they keep no outdated descriptor in memory. Thread-safe.
void release_table_formats();

/// Appends one value in key encoding. REQUIRES: the value is not NULL.
void append_key_value(Oid type, Datum value, std::string& out);
/// Appends a key column: the NULL marker and the value, in the column's sort direction.
void append_key_column(const KeyColumnFormat& format, Oid type, bool is_null, Datum value,
                       std::string& out);
/// Like append_key_column(), but encodes the value in the key form (IndexColumn::Form) that the index column specifies.
void append_index_column(const IndexColumn& column, Oid type, bool is_null, Datum value,
                         std::string& out);
/// Returns the prefix of every key of the index: its id in big-endian order.
std::string index_prefix(IndexId index);
/// Appends the part of a row key that precedes the key columns.
void begin_row_key(const RelationDescriptor& table, std::string& out);
/// Completes a row key after its columns have been appended, by filling in the hash slot of a hash-sharded table.
/// Also accepts a key prefix that has all hashed columns.
void end_row_key(const RelationDescriptor& table, std::string& key);
/// The same for the keys of an ordered index; see RelationDescriptor::is_colocated(). end_index_key() REQUIRES that `key`
/// has all hashed columns.
void begin_index_key(const RelationDescriptor& table, const IndexDescriptor& index,
                     std::string& out);
void end_index_key(const RelationDescriptor& table, const IndexDescriptor& index, std::string& key);
/// Reads the bytes that begin_index_key() has written.
Status skip_index_key_start(KeyReader& key, bool is_colocated);

}  // namespace aerolith
