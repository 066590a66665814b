#include "executor/overflow/overflow_writer.h"

#include <set>

#include "common/stop_point.h"
#include "executor/overflow/compression.h"
#include "storage/segments/row_shape.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

// A stored row has to fit into one log entry. These limits apply regardless of the column's storage mode.
constexpr std::size_t kMaxInlineLargeBytes = 2u << 20, kMaxStoredPieceBytes = 8u << 20;

/// Returns the pieces of a large jsonb value, or nullopt if the value is to be stored in fixed-size chunks.
std::optional<DocumentPieces> pieces_to_store(Type type, std::string_view value) {
    if (value.size() < kLargeDocumentBytes || base_type(type).oid != type_oid::kJsonb)
        return std::nullopt;
    DocumentPieces pieces = split_document(JsonbView(value));
    for (const auto& [name, piece] : pieces.by_name)
        if (piece.size() > kMaxStoredPieceBytes) return std::nullopt;
    return pieces;
}

/// Returns the value if it could be stored out of line or be a reference, else an empty string.
std::string_view large_value_at(const IndexedRow& row, std::size_t position) {
    const Vector& column = row.rows.columns[position];
    if (column.decimal_form() || column.wide_form()) return {};
    const VectorView values = column.view();
    if (values.is_null(row.row)) return {};
    const auto value = values.get<std::string_view>(row.row);
    return value.size() >= kLargeValueBytes || ValueReference::matches(value) ? value
                                                                              : std::string_view();
}

char storage_mode_of(const ColumnDescriptor& column) {
    return column.storage ? column.storage : type_info(column.type.oid).storage;
}

bool belongs_out_of_line(const ColumnDescriptor& column, std::string_view value,
                         std::size_t inline_bytes) {
    constexpr std::size_t kLargeMainBytes = 32 * 1024;
    if (ValueReference::matches(value) || inline_bytes + value.size() > kMaxInlineLargeBytes)
        return true;
    const char mode = storage_mode_of(column);
    return mode != 'p' && value.size() >= (mode == 'm' ? kLargeMainBytes : kLargeValueBytes);
}

}  // namespace

Result<OverflowWriter::OldValues> OverflowWriter::old_values(const IndexedRow* row) {
    OldValues old{{}, context_.snapshot};
    const auto may_have_reference = [&](const TableFormat::LargeColumn& column) {
        return !column.position || !large_value_at(*row, *column.position).empty();
    };
    if (!row || std::ranges::none_of(format_.large_columns(), may_have_reference)) return old;
    const LatestVersion version = TRY(context_.transaction.latest(row->key, row_));
    if (!version.exists()) return old;
    old.snapshot = TRY(context_.transaction.snapshot_with(version));
    TRY(format_.shape()->check(row_.view()));
    for (const TableFormat::LargeColumn& column : format_.large_columns()) {
        const RowValue value =
            format_.shape()->value(row_.view(), static_cast<std::size_t>(column.number) - 1);
        if (!value.is_null && ValueReference::matches(value.bytes))
            old.references[column.number] = ValueReference::decode(value.bytes);
    }
    return old;
}

Status OverflowWriter::encode_row(const IndexedRow* before, const IndexedRow& after,
                                  std::string& out, bool is_encoded) {
    if (format_.large_columns().empty()) {
        if (!is_encoded) format_.encode_row(after.rows, after.row, out);
        return {};
    }
    OldValues old = TRY(old_values(before));
    Chunk stored;
    std::size_t inline_bytes = 0;
    for (const TableFormat::LargeColumn& column : format_.large_columns()) {
        if (!column.position) continue;
        const std::string_view value = large_value_at(after, *column.position);
        if (value.empty()) continue;
        const std::optional<ValueReference> reference =
            TRY(place(column, value, before, old, inline_bytes));
        if (!reference) {
            inline_bytes += value.size();
            continue;
        }
        if (stored.size == 0)
            (stored = after.rows)
                .select(std::make_shared<Selection>(1, static_cast<std::uint32_t>(after.row)));
        const std::string bytes = reference->encode();
        stored.columns[*column.position] = Vector::constant(
            Value::from({type_oid::kBytea}, Physical::kBytes, Datum::of<std::string_view>(bytes)));
    }
    if (stored.size || !is_encoded)
        format_.encode_row(stored.size ? stored : after.rows, stored.size ? 0 : after.row, out);
    return erase_all(old);
}

Result<std::optional<ValueReference>> OverflowWriter::place(const TableFormat::LargeColumn& column,
                                                            std::string_view value,
                                                            const IndexedRow* before,
                                                            OldValues& old,
                                                            std::size_t inline_bytes) {
    using Form = ValueReference::Form;
    const auto is_unread = [&](auto UnreadValues::*rows) {
        return before && unread_ && std::ranges::count(unread_->*rows, column.number) > 0;
    };
    const auto had = old.references.find(column.number);
    const bool has_old = had != old.references.end();
    const auto take_old = [&] { return std::move(old.references.extract(had).mapped()); };
    if (is_unread(&UnreadValues::in_new_rows) && ValueReference::matches(value)) {
        if (!has_old || had->second.encode() != value)
            return Error(SqlState::kTriggeredDataChangeViolation,
                         "tuple to be updated was already modified by an operation triggered by "
                         "the current command");
        return std::optional(take_old());
    }
    if (has_old && !is_unread(&UnreadValues::in_old_rows) &&
        value == large_value_at(*before, *column.position))
        return std::optional(take_old());

    const ColumnDescriptor& described = format_.table().column(column.number);
    if (!belongs_out_of_line(described, value, inline_bytes))
        return std::optional<ValueReference>();
    const std::optional<DocumentPieces> pieces = pieces_to_store(described.type, value);
    ValueReference reference{pieces ? Form::kDocument : Form::kChunks,
                             TRY(compression_of(described))};
    if (pieces && has_old && had->second.form == Form::kDocument &&
        had->second.compression == reference.compression)
        reference = take_old();
    else
        reference.number = static_cast<std::uint64_t>(TRY(context_.node.row_ids.next_row_ids(1)));
    reference.size = value.size();
    if (pieces) {
        TRY(replace_pieces(reference, old.snapshot, *pieces));
        reference.top = pieces->top;
    } else {
        TRY(write_chunks(value, reference));
        append_big<std::uint64_t>(reference.top, count_characters(value));
    }
    return std::optional(std::move(reference));
}

Result<Compression> OverflowWriter::compression_of(const ColumnDescriptor& column) {
    if (storage_mode_of(column) == 'e') return Compression::kNone;
    char letter = column.compression;
    if (letter == 0)
        letter = compression_letter(TRY(context_.eval.setting("default_toast_compression", false)))
                     .value();
    return letter == 'p' ? Compression::kLz4 : static_cast<Compression>(letter);
}

/// Sets the reference's method to kNone if no chunk is worth compressing.
Status OverflowWriter::write_chunks(std::string_view value, ValueReference& reference) {
    const StoredPieces stored(format_.table(), reference.number, context_.transaction,
                              context_.snapshot);
    const Compression method = std::exchange(reference.compression, Compression::kNone);
    for (const std::string& name : StoredPieces::chunk_names(value.size())) {
        stop_point();
        const std::string_view chunk = value.substr(0, kValueChunkBytes);
        value.remove_prefix(chunk.size());
        if (compress_frame(chunk, method, frame_) == method) reference.compression = method;
        TRY(context_.transaction.put(stored.key_of(name), frame_, PutKind::kInsertNew));
    }
    return {};
}

Status OverflowWriter::erase(const IndexedRow& row) {
    return format_.large_columns().empty() ? Status() : erase_all(TRY(old_values(&row)));
}

Status OverflowWriter::erase_all(const OldValues& old) {
    for (const auto& [number, reference] : old.references) {
        if (reference.form == ValueReference::Form::kDocument) {
            TRY(replace_pieces(reference, old.snapshot, {}));
            continue;
        }
        const StoredPieces stored(format_.table(), reference.number, context_.transaction,
                                  old.snapshot);
        for (const std::string& name : StoredPieces::chunk_names(reference.size))
            TRY(context_.transaction.erase(stored.key_of(name)));
    }
    return {};
}

/// Walks the old tree level by level. Reads only the inner pieces that the new tree lacks.
Status OverflowWriter::replace_pieces(const ValueReference& old, const Snapshot& snapshot,
                                      const DocumentPieces& pieces) {
    StoredPieces stored(format_.table(), old.number, context_.transaction, snapshot);
    std::set<std::string_view> met;
    std::vector<std::string_view> names;
    if (!old.top.empty()) names.push_back(old.top);
    while (!names.empty()) {
        std::vector<std::string_view> to_read;
        for (std::string_view name : std::exchange(names, {})) {
            if (!met.insert(name).second) continue;
            const auto kept = pieces.by_name.find(name);
            if (kept != pieces.by_name.end() && is_inner_piece(name))
                TRY(append_piece_names(kept->second, names));
            if (kept != pieces.by_name.end()) continue;
            if (is_inner_piece(name))
                to_read.push_back(name);
            else
                TRY(context_.transaction.erase(stored.key_of(name)));
        }
        if (!to_read.empty()) TRY(stored.expect(to_read));
        for (std::string_view name : to_read) {
            TRY(append_piece_names(TRY(stored.piece(name)), names));
            TRY(context_.transaction.erase(stored.key_of(name)));
        }
    }
    for (const auto& [name, piece] : pieces.by_name) {
        if (met.contains(name)) continue;
        stop_point();
        compress_frame(piece, old.compression, frame_);
        TRY(context_.transaction.put(stored.key_of(name), frame_, PutKind::kInsertNew));
    }
    return {};
}

}  // namespace aerolith
