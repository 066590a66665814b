#include "executor/rows/table_format.h"

#include <boost/container/small_vector.hpp>

#include "catalog/index_cover.h"
#include "catalog/key_equality.h"
#include "catalog/key_forms.h"
#include "catalog/system_columns.h"
#include "catalog/value_bytes.h"
#include "common/bytes.h"
#include "executor/overflow/stored_pieces.h"
#include "executor/rows/ctid.h"
#include "executor/rows/entry_columns.h"
#include "executor/rows/entry_value.h"
#include "executor/rows/opaque_key.h"
#include "planner/logical/operators.h"
#include "storage/encoding/crc32c.h"
#include "storage/encoding/key_reuse.h"
#include "storage/encoding/key_slot.h"
#include "storage/segments/row_shape.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

PhysicalKind layout_kind(Physical physical) {
    switch (physical) {
        case Physical::kBool:
            return PhysicalKind::kFixed1;
        case Physical::kInt16:
            return PhysicalKind::kFixed2;
        case Physical::kInt32:
        case Physical::kFloat32:
            return PhysicalKind::kFixed4;
        case Physical::kInt64:
        case Physical::kFloat64:
            return PhysicalKind::kFixed8;
        case Physical::kUuid:
        case Physical::kInterval:
            return PhysicalKind::kFixed16;
        case Physical::kBytes:
            return PhysicalKind::kVariable;
    }
    UNREACHABLE();
}

/// The result points into the vector.
[[gnu::flatten]] RowValue stored_value(const Vector& column, std::size_t row) {
    const VectorView view = column.view();
    if (view.is_null(row)) return {true};
    if (column.physical() == Physical::kBytes) return {false, view.get<std::string_view>(row)};
    const std::size_t width = physical_width(column.physical());
    return {false, {static_cast<const char*>(view.data) + view.index(row) * width, width}};
}

/// Copies the strings contiguously into the arena and repoints the views.
void copy_all(std::span<std::string_view> texts, Arena& arena) {
    std::size_t bytes = 0;
    for (std::string_view text : texts) bytes += text.size();
    if (bytes == 0) return;
    char* to = static_cast<char*>(arena.allocate(bytes, 1));
    for (std::string_view& text : texts) {
        text.copy(to, text.size());
        text = {to, text.size()};
        to += text.size();
    }
}

/// Returns the prefix of the encoded key columns that determines the hash slot.
std::string_view hashed_bytes(const RelationDescriptor& table, std::string_view columns) {
    if (table.sharding.hash_columns == 0 || table.sharding.hash_columns >= table.key_columns.size())
        return columns;
    KeyReader reader(columns);
    for (const std::int16_t number : table.hashed_columns()) {
        // A ctid from a client may be malformed. No slot has a row with such a key.
        if (!read_key_column(reader, {}, table.column(number).type.oid, nullptr, 0).ok()) break;
    }
    return columns.substr(0, columns.size() - reader.rest().size());
}

}  // namespace

std::string index_prefix(IndexId index) {
    std::string prefix;
    append_big(prefix, index);
    return prefix;
}

void begin_row_key(const RelationDescriptor& table, std::string& out) {
    append_big(out, table.storage);
    if (table.sharding.is_hashed()) append_big(out, std::uint16_t{0});
}

void end_row_key(const RelationDescriptor& table, std::string& key) {
    if (!table.sharding.is_hashed()) return;
    constexpr std::size_t kColumns = sizeof(IndexId) + sizeof(std::uint16_t);
    const std::uint16_t slot =
        key_slot(hashed_bytes(table, std::string_view(key).substr(kColumns)));
    store_little(key.data() + sizeof(IndexId), byte_swap(slot));
}

void begin_index_key(const RelationDescriptor& table, const IndexDescriptor& index,
                     std::string& out) {
    append_big(out, index.storage);
    if (table.is_colocated(index)) append_big(out, std::uint16_t{0});
}

// A column of an index is encoded as in the row key, after a byte that marks NULL.
void end_index_key(const RelationDescriptor& table, const IndexDescriptor& index,
                   std::string& key) {
    if (!table.is_colocated(index)) return;
    KeyReader reader(std::string_view(key).substr(sizeof(IndexId) + sizeof(std::uint16_t)));
    std::string hashed;
    for (const IndexColumn& column : std::span(index.columns).first(table.sharding.hash_columns)) {
        const std::string_view rest = reader.rest();
        read_key_column(reader, TableFormat::key_format(column), column.type.oid, nullptr, 0)
            .value();
        hashed += rest.substr(1, rest.size() - reader.rest().size() - 1);
    }
    store_little(key.data() + sizeof(IndexId), byte_swap(key_slot(hashed)));
}

Status skip_index_key_start(KeyReader& key, bool is_colocated) {
    TRY(key.index_id());
    if (!is_colocated) return {};
    TRY(key.begin({}));
    TRY(key.int16());
    return {};
}

void append_key_value(Oid type, Datum value, std::string& out) {
    type_info(type).encode_key(value, out);
}

void append_key_column(const KeyColumnFormat& format, Oid type, bool is_null, Datum value,
                       std::string& out) {
    KeyWriter writer(out);
    if (!writer.begin(is_null, format)) return;
    append_key_value(type, value, out);
    writer.end();
}

void append_index_column(const IndexColumn& column, Oid type, bool is_null, Datum value,
                         std::string& out) {
    const KeyColumnFormat format = TableFormat::key_format(column);
    if (column.form == IndexColumn::Form::kPlain)
        return append_key_column(format, type, is_null, value, out);
    KeyWriter writer(out);
    if (!writer.begin(is_null, format)) return;
    append_formed_key(column, value, out);
    writer.end();
}

TableFormat::TableFormat(RelationPtr table) : table_(std::move(table)) {
    std::vector<RowShape::Column> columns;
    live_position_.push_back(-1);
    for (const ColumnDescriptor& column : table_->columns) {
        const TypeInfo& info = type_info(column.type.oid);
        columns.push_back(
            {layout_kind(info.physical), std::nullopt, info.oid == type_oid::kNumeric});
        live_position_.push_back(column.dropped ? -1 : static_cast<int>(live_.size()));
        is_large_.push_back(table_->overflow != 0 && may_have_references(column));
        if (is_large_.back())
            large_columns_.push_back(
                {column.number, column.dropped ? std::nullopt : std::optional(live_.size())});
        if (!column.dropped) live_.push_back(column.number);
        Value missing = Value::null(column.type);
        if (column.missing_value) {
            missing = value_from_bytes(column.type, *column.missing_value);
            columns.back().missing = column.missing_value;
        }
        missing_.push_back(std::move(missing));
    }
    shape_ = std::make_shared<const RowShape>(std::move(columns));
}

namespace {

/// Owns the formats in the caches of the threads.
struct CachedTableFormats {
    std::mutex mutex;
    std::vector<TableFormatPtr> formats;
};

CachedTableFormats& cached_table_formats() {
    static auto* const all = new CachedTableFormats;
    return *all;
}

}  // namespace

[[gnu::noinline]] TableFormatPtr table_format(const RelationPtr& table) {
    // A format keeps its descriptor alive, so the descriptor's address is unique while the format exists.
    thread_local std::unordered_map<const RelationDescriptor*, std::weak_ptr<const TableFormat>>
        formats;
    if (const auto found = formats.find(table.get()); found != formats.end())
        if (TableFormatPtr format = found->second.lock()) return format;
    constexpr std::size_t kMaxPerThread = 512, kMax = 2048;
    if (formats.size() >= kMaxPerThread) formats.clear();
    TableFormatPtr format = std::make_shared<const TableFormat>(table);
    formats[table.get()] = format;
    CachedTableFormats& all = cached_table_formats();
    const std::lock_guard lock(all.mutex);
    if (all.formats.size() >= kMax) all.formats.clear();
    all.formats.push_back(format);
    return format;
}

void release_table_formats() {
    const std::lock_guard lock(cached_table_formats().mutex);
    cached_table_formats().formats.clear();
}

KeyColumnFormat TableFormat::key_format(const IndexColumn& column) {
    KeyColumnFormat format;
    format.descending = column.descending;
    // Every index column has a marker, NOT NULL or not, so that the constraint may come and go
    // without a rebuild.
    format.nulls = column.nulls_first ? KeyNulls::kFirst : KeyNulls::kLast;
    return format;
}

void TableFormat::encode_row(const Chunk& chunk, std::size_t row, std::string& out) const {
    boost::container::small_vector<RowValue, 32> values(table_->columns.size(),
                                                        boost::container::default_init);
    for (std::size_t i = 0; i < values.size(); ++i) {
        const int position = live_position_[i + 1];
        values[i] =
            position < 0 ? RowValue{true} : stored_value(chunk.columns.begin()[position], row);
    }
    shape_->layout(shape_->size()).encode(values, out);
}

void TableFormat::encode_key(const Chunk& chunk, std::size_t row, std::int64_t row_id,
                             std::string& out) const {
    out.clear();
    begin_row_key(*table_, out);
    if (has_hidden_key()) {
        KeyWriter writer(out);
        writer.begin(false, {});
        writer.int64(row_id);
        writer.end();
    }
    for (std::int16_t number : table_->key_columns) {
        const Vector& column = chunk.columns[static_cast<std::size_t>(
            live_position_[static_cast<std::size_t>(number)])];
        append_key_column({KeyNulls::kNotNull, false}, column.type().oid, column.is_null(row),
                          column.at(row), out);
    }
    end_row_key(*table_, out);
}

void TableFormat::append_columns(const IndexDescriptor& index, const Chunk& chunk, std::size_t row,
                                 const std::vector<Value>& computed, std::string& out,
                                 bool& has_null) const {
    std::size_t next = 0;
    for (const IndexColumn& part : index.columns) {
        if (part.number == 0) {
            const Value& value = computed[next++];
            has_null = has_null || value.is_null();
            append_index_column(part, part.type.oid, value.is_null(),
                                value.is_null() ? Datum() : value.datum(), out);
            continue;
        }
        const Vector& column = chunk.columns[static_cast<std::size_t>(
            live_position_[static_cast<std::size_t>(part.number)])];
        bool is_null = column.is_null(row);
        has_null = has_null || is_null;
        append_index_column(part, column.type().oid, is_null, is_null ? Datum() : column.at(row),
                            out);
    }
}

RowValue TableFormat::stored_column(const Chunk& chunk, std::int16_t number,
                                    std::size_t row) const {
    return stored_value(chunk.columns.begin()[live_position_.begin()[number]], row);
}

TableFormat::Entry TableFormat::index_entry(const IndexDescriptor& index, const Chunk& chunk,
                                            std::size_t row, std::string_view row_key,
                                            const std::vector<Value>& computed) const {
    Entry entry;
    index_entry(index, chunk, row, row_key, computed, entry);
    return entry;
}

[[gnu::flatten]] void TableFormat::index_entry(const IndexDescriptor& index, const Chunk& chunk,
                                               std::size_t row, std::string_view row_key,
                                               const std::vector<Value>& computed,
                                               Entry& entry) const {
    entry.key.clear();
    begin_index_key(*table_, index, entry.key);
    std::string_view suffix = row_key.substr(sizeof(IndexId));
    bool has_null = false;
    append_columns(index, chunk, row, computed, entry.key, has_null);
    end_index_key(*table_, index, entry.key);
    entry.unique = index.unique && (!has_null || index.nulls_not_distinct);
    const bool has_opaque_key = entry.unique && has_opaque_unique_key(index);
    if (has_opaque_key) entry.unique = false;  // see opaque_key_checker.h
    if (!entry.unique) entry.key.append(suffix);
    EntryValue::encode(suffix, entry.unique, index.stores_included || has_opaque_key, entry.value);
    if (has_opaque_key) [[unlikely]]
        append_opaque_values(index, live_, chunk, row, computed, entry.value);
    if (!index.stores_included) return;
    for (const std::int16_t number : stored_columns(index))
        EntryValue::append_column(number, stored_column(chunk, number, row), entry.value);
}

Result<std::string> TableFormat::row_key_of(std::string_view entry_key,
                                            std::string_view entry_value) const {
    return index_prefix(table_->storage)
        .append(TRY(EntryValue::decode(entry_key, entry_value)).row);
}

Result<const RowLayout*> TableFormat::layout_for(std::string_view row) const {
    std::uint16_t version = TRY(row_version(row));
    if (version > shape_->size()) {
        return error(SqlState::kDataCorrupted, "row of table \"{}\" has unknown layout {}",
                     table_->name, version);
    }
    const RowLayout& layout = shape_->layout(version);
    TRY(layout.check(row));
    return &layout;
}

Status TableFormat::decode_column(std::span<const std::string_view> rows, const RowLayout& layout,
                                  std::int16_t number, Vector& out, std::size_t at,
                                  bool copies) const {
    auto column = static_cast<std::size_t>(number) - 1;
    if (column >= layout.column_count()) {
        for (std::size_t row = 0; row < rows.size(); ++row)
            out.set_value(at + row, missing_[column]);
        return {};
    }
    dispatch_physical(out.physical(), [&]<class T>() {
        T* to = out.data<T>() + at;
        if constexpr (std::is_same_v<T, std::string_view>) {
            layout.decode_variable(rows, column, to);
            if (copies) copy_all(std::span(to, rows.size()), out.heap());
        } else {
            layout.decode_fixed(rows, column, to);
        }
    });
    for (std::size_t row = 0; row < rows.size(); ++row) {
        if (layout.is_null(rows[row], column)) out.set_null(at + row);
    }
    return {};
}

void TableFormat::set_system_column(std::int16_t number, std::string_view key,
                                    std::string_view bytes, std::int32_t deleter, Vector& out,
                                    std::size_t row) const {
    if (number == kCtidColumn) {
        std::string place;
        append_ctid(*table_, key, place);
        out.data<std::string_view>()[row] = out.copy_bytes(place);
        return;
    }
    std::int32_t value = 0;  // cmin and cmax
    // xmin is a checksum of the row, so that a client can use it to detect changes.
    constexpr std::uint32_t kFirstNormal = 3;
    if (number == kXminColumn) {
        const std::uint32_t checksum =
            key_reuse_note(bytes) ? crc32c(0, without_key_reuse_note(bytes)) : crc32c(0, bytes);
        value = static_cast<std::int32_t>(std::max(checksum, kFirstNormal));
    }
    if (number == kXmaxColumn) value = deleter;
    if (number == kTableOidColumn) value = static_cast<std::int32_t>(table_->oid);
    out.data<std::int32_t>()[row] = value;
}

Status TableFormat::decode(const std::string_view* keys, const std::string_view* rows,
                           std::size_t count, const std::vector<std::int16_t>& output,
                           const std::vector<Type>& types, Chunk& chunk,
                           const std::shared_ptr<const void>& loan) const {
    chunk.columns.resize(output.size());
    for (std::size_t i = 0; i < output.size(); ++i) {
        if (chunk.columns[i].capacity() == 0)
            chunk.columns[i] = Vector(types[i], count == 1 ? 1 : kVectorSize);
        else
            chunk.columns[i].reset();
        if (loan && chunk.columns[i].physical() == Physical::kBytes)
            chunk.columns[i].keep_alive(loan);
    }
    chunk.size = count;
    // Runs of rows of one layout are decoded column at a time.
    for (std::size_t begin = 0; begin < count;) {
        const RowLayout* layout = TRY(layout_for(rows[begin]));
        std::size_t end = begin + 1;
        for (; end < count; ++end) {
            if (TRY(row_version(rows[end])) != layout->version()) break;
            TRY(layout->check(rows[end]));
        }
        std::span<const std::string_view> run(rows + begin, end - begin);
        for (std::size_t i = 0; i < output.size(); ++i) {
            if (output[i] > 0) {
                TRY(decode_column(run, *layout, output[i], chunk.columns[i], begin, !loan));
                continue;
            }
            for (std::size_t row = begin; row < end && output[i] < 0; ++row)
                set_system_column(output[i], keys[row], rows[row], 0, chunk.columns[i], row);
            if (output[i] < 0) continue;
            auto* to = chunk.columns[i].data<std::string_view>();
            for (std::size_t row = begin; row < end; ++row)
                to[row] = chunk.columns[i].copy_bytes(keys[row]);
        }
        begin = end;
    }
    return {};
}

}  // namespace aerolith
