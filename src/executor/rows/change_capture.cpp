#include "executor/rows/change_capture.h"

#include "catalog/descriptor_codec.h"
#include "catalog/incremental_view.h"
#include "catalog/inheritance.h"
#include "catalog/publications.h"
#include "executor/expression/slices.h"
#include "executor/foreign_keys/foreign_keys.h"
#include "executor/overflow/overflow_reader.h"
#include "storage/segments/row_shape.h"
#include "txn/cleanup/retention.h"
#include "txn/session_slot.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

Status log_record(ChangeRecordKind kind, std::uint32_t number, ChangeLog& log) {
    char head[1 + sizeof number] = {static_cast<char>(kind)};
    store_little(head + 1, number);
    return log.append({head, sizeof head});
}

Status log_string(std::string_view bytes, ChangeLog& log) {
    if (bytes.size() > UINT32_MAX)
        return Error(SqlState::kProgramLimitExceeded, "row is too big for logical replication");
    char length[sizeof(std::uint32_t)];
    store_little(length, static_cast<std::uint32_t>(bytes.size()));
    TRY(log.append({length, sizeof length}));
    return log.append(bytes);
}

Status log_schema(Oid oid, const Catalog& catalog, ChangeLog& log) {
    const SchemaDescriptor* schema = catalog.schema(oid);
    if (!schema || !log.needs_definition(oid)) return {};
    TRY(log_record(ChangeRecordKind::kSchema, oid, log));
    return log_string(encode_descriptor(*schema), log);
}

Status log_type(Oid oid, const Catalog& catalog, ChangeLog& log);

Status log_column_types(const std::vector<ColumnDescriptor>& columns, const Catalog& catalog,
                        ChangeLog& log) {
    for (const ColumnDescriptor& column : columns)
        if (!column.dropped) TRY(log_type(column.type.oid, catalog, log));
    return {};
}

/// Appends a user-defined type after the types that it contains. If the transaction both creates and drops a type, no
/// committed catalog describes it.
Status log_type(Oid oid, const Catalog& catalog, ChangeLog& log) {
    if (oid < kFirstUserOid || !log.needs_definition(oid)) return {};
    if (const TypePtr type = catalog.types().find(oid)) {
        TRY(log_schema(type->schema, catalog, log));
        TRY(log_type(type->base.oid, catalog, log));
        if (const auto& range = type->range)
            TRY(log_type(oid == range->range ? range->subtype : range->range, catalog, log));
        TRY(log_column_types(type->attributes, catalog, log));
        TRY(log_record(ChangeRecordKind::kType, oid, log));
        return log_string(encode_descriptor(*type), log);
    }
    const RelationPtr relation = catalog.relation_of_type(oid);
    if (!relation) return log_type(type_info(oid).element, catalog, log);
    TRY(log_column_types(relation->columns, catalog, log));
    TRY(log_schema(relation->schema, catalog, log));
    TRY(log_record(ChangeRecordKind::kRowType, oid, log));
    return log_string(encode_descriptor(*relation), log);
}

Status log_definition(const RelationDescriptor& table, const Catalog& catalog, ChangeLog& log) {
    if (const RelationPtr parent =
            table.partition_bound ? catalog.relation(table.parents[0]) : nullptr;
        parent && log.needs_definition(parent->oid))
        TRY(log_definition(*parent, catalog, log));
    TRY(log_schema(table.schema, catalog, log));
    TRY(log_column_types(table.columns, catalog, log));
    TRY(log_record(ChangeRecordKind::kDefinition, table.oid, log));
    return log_string(encode_descriptor(table), log);
}

/// Encodes a row, in which the columns `unread` may hold references to out-of-line values. Returns false if any do.
Result<bool> encode_captured_row(const TableFormat& format, const IndexedRow& row,
                                 std::span<const std::int16_t> unread, Transaction& transaction,
                                 std::string& out) {
    std::optional<Chunk> loaded;
    if (!unread.empty()) loaded = TRY(load_captured_row(format, row, unread, transaction));
    format.encode_row(loaded ? *loaded : row.rows, loaded ? 0 : row.row, out);
    return !loaded;
}

/// Appends the difference of two rows. It compares whole words, so a few equal bytes can remain.
Status log_patch(std::string_view before, std::string_view after, ChangeLog& log) {
    constexpr std::uint32_t kWord = 8;
    const std::size_t limit = std::min(before.size(), after.size());
    std::uint32_t leading = 0, trailing = 0;
    while (limit - leading >= kWord && std::memcmp(&before[leading], &after[leading], kWord) == 0)
        leading += kWord;
    while (limit - leading - trailing >= kWord &&
           std::memcmp(&before[before.size() - trailing - kWord],
                       &after[after.size() - trailing - kWord], kWord) == 0)
        trailing += kWord;
    char shared[sizeof leading + sizeof trailing];
    store_little(shared, leading);
    store_little(shared + sizeof leading, trailing);
    TRY(log.append({shared, sizeof shared}));
    return log_string(after.substr(leading, after.size() - leading - trailing), log);
}

/// A copy of a changed row in which some out-of-line values are replaced by their references.
struct RowWithReferences {
    const IndexedRow* original;
    std::vector<std::int16_t> unread;  // the other columns that may hold references
    Chunk row{};
    std::string numbers{};  // as in a kReferences record

    bool is_unread(std::int16_t number) const { return std::ranges::count(unread, number) > 0; }
    Value value(std::size_t position) const {
        return original->rows.columns[position].value(original->row);
    }
    void replace(const TableFormat::LargeColumn& column, std::string_view reference) {
        if (numbers.empty()) row = rows_between(original->rows, original->row, original->row + 1);
        row.columns[*column.position] =
            Vector::constant(Value::of<std::string_view>({type_oid::kBytea}, reference));
        std::erase(unread, column.number);
        append_little(numbers, column.number);
    }
    /// Returns whether `out` is the result of TableFormat::encode_row() for the original.
    Result<bool> encode(const TableFormat& format, Transaction& transaction,
                        std::string& out) const {
        if (numbers.empty())
            return encode_captured_row(format, *original, unread, transaction, out);
        TRY(encode_captured_row(format, {row, 0, original->key}, unread, transaction, out));
        return false;
    }
};

/// Replaces the out-of-line values that other transactions have written. Readers find them in the table's history.
Status keep_references(const TableFormat& format, RowWithReferences& before,
                       RowWithReferences& after, Oid database, Transaction& transaction) {
    const auto may_be_reference = [&](const TableFormat::LargeColumn& column) {
        if (!column.position) return false;
        const Vector& values = before.original->rows.columns[*column.position];
        if (values.decimal_form() || values.wide_form() || values.is_null(before.original->row))
            return false;
        const auto bytes = values.at(before.original->row).as<std::string_view>();
        return bytes.size() >= kLargeValueBytes || ValueReference::matches(bytes);
    };
    RowBuffer stored;
    if (std::ranges::none_of(format.large_columns(), may_be_reference) ||
        !TRY(transaction.latest(before.original->key, stored)).exists())
        return {};
    TRY(format.shape()->check(stored.view()));
    for (const TableFormat::LargeColumn& column : format.large_columns()) {
        if (!may_be_reference(column)) continue;
        const RowValue value =
            format.shape()->value(stored.view(), static_cast<std::size_t>(column.number) - 1);
        if (value.is_null || !ValueReference::matches(value.bytes)) continue;
        const StoredPieces pieces(format.table(), ValueReference::decode(value.bytes).number,
                                  transaction, {});
        if (transaction.has_written_in(KeySpan::of_prefix(pieces.key_of({}))) ||
            !TRY(retain_for_slots(transaction, database, format.table().overflow)))
            continue;
        if (after.original && after.is_unread(column.number) == before.is_unread(column.number)) {
            const Value old_value = before.value(*column.position),
                        new_value = after.value(*column.position);
            if (!new_value.is_null() &&
                new_value.as<std::string_view>() == old_value.as<std::string_view>())
                after.replace(column, value.bytes);
        }
        before.replace(column, value.bytes);
    }
    return {};
}

}  // namespace

bool is_streamed(const RelationDescriptor& table) {
    return (table.kind == RelationKind::kTable && !table.temporary) ||
           view_state_storage(table) != 0;
}

Result<bool> captures_rows(const RelationDescriptor& table, ExecContext& context) {
    Transaction& transaction = context.transaction;
    if (!is_streamed(table) || !TRY(transaction.records_changes(table.oid))) return false;
    if (transaction.records_rows_of(table.oid) ||
        (transaction.records_published_rows() &&
         is_published(table, context.session.internal->catalog())))
        return true;
    // The slots hold back its old large values, and only recorded changes count towards their limit.
    if (table.overflow != 0 && TRY(has_retention(transaction, kInvalidOid, table.overflow)))
        return true;
    return !table.parents.empty() &&
           std::ranges::any_of(all_ancestors(table, context.session.internal->catalog()),
                               [&](const RelationPtr& ancestor) {
                                   return transaction.records_rows_of(ancestor->oid);
                               });
}

Result<std::optional<Chunk>> load_captured_row(const TableFormat& format, const IndexedRow& row,
                                               std::span<const std::int16_t> unread,
                                               Transaction& transaction) {
    std::vector<std::int16_t> referencing;  // by position; 0 for a column with a user value
    for (const TableFormat::LargeColumn& column : format.large_columns()) {
        if (!column.position || std::ranges::count(unread, column.number) == 0) continue;
        const Vector& values = row.rows.columns[*column.position];
        if (values.is_null(row.row) ||
            !ValueReference::matches(values.at(row.row).as<std::string_view>()))
            continue;
        referencing.resize(format.live_columns().size());
        referencing[*column.position] = column.number;
    }
    if (referencing.empty()) return std::optional<Chunk>();
    Chunk one = rows_between(row.rows, row.row, row.row + 1);
    const LatestVersion newest{.commit = transaction.visible()};
    TRY(OverflowReader(format, referencing, transaction).read_latest(one, {&newest, 1}));
    return std::optional(std::move(one));
}

Result<bool> capture_row(const TableFormat& format, const IndexedRow* before,
                         const IndexedRow* after, const UnreadValues& unread, ExecContext& context,
                         std::string& encoded) {
    using enum ChangeRecordKind;
    Transaction& transaction = context.transaction;
    ChangeLog& log = transaction.change_log();
    if (log.needs_definition(format.table().oid))
        TRY(log_definition(format.table(), context.session.internal->catalog(), log));
    RowWithReferences old_row{before, {}}, new_row{after, {}};
    if (before && !format.large_columns().empty()) {
        old_row.unread = unread.in_old_rows;
        new_row.unread = unread.in_new_rows;
        TRY(keep_references(format, old_row, new_row, context.session.database, transaction));
    }
    if (!old_row.numbers.empty()) {
        TRY(log_record(kReferences, 0, log));
        TRY(log_string(old_row.numbers, log));
        TRY(log_string(new_row.numbers, log));
    }
    TRY(log_record(!before ? kInsert : after ? kPatch : kDelete, format.table().oid, log));
    if (before) {
        TRY(old_row.encode(format, transaction, log.scratch));
        TRY(log_string(log.scratch, log));
    }
    if (!after) return false;
    const bool is_plain = TRY(new_row.encode(format, transaction, encoded));
    TRY(before ? log_patch(log.scratch, encoded, log) : log_string(encoded, log));
    return is_plain;
}

Status capture_conversion(const RelationDescriptor& table, std::span<const std::int16_t> columns,
                          Transaction& transaction) {
    if (columns.empty() || !is_streamed(table) || !TRY(transaction.records_changes(table.oid)))
        return {};
    std::string numbers;
    for (const std::int16_t column : columns) append_little(numbers, column);
    TRY(log_record(ChangeRecordKind::kConversion, table.oid, transaction.change_log()));
    return log_string(numbers, transaction.change_log());
}

Status capture_catalog_change(Oid database, char object_class, Oid oid, std::string_view descriptor,
                              Transaction& transaction) {
    if (object_class != PublicationDescriptor::kClass &&
        object_class != PublicationTableDescriptor::kClass &&
        object_class != PublicationSchemaDescriptor::kClass)
        return {};
    if (database != transaction.session().locks().database ||
        !TRY(transaction.records_changes(kUnrecordedChangesLock)))
        return {};
    TRY(log_record(ChangeRecordKind::kPublication, oid, transaction.change_log()));
    return log_string(object_class + std::string(descriptor), transaction.change_log());
}

Status capture_truncate(const std::vector<RelationPtr>& tables, std::uint32_t flags,
                        const Catalog& catalog, Transaction& transaction) {
    std::string oids;
    std::set<Oid> listed;
    for (const RelationPtr& table : tables) {
        if (!is_streamed(*table) || !TRY(transaction.records_changes(table->oid)) ||
            !listed.insert(table->oid).second)
            continue;
        ChangeLog& log = transaction.change_log();
        if (log.needs_definition(table->oid)) TRY(log_definition(*table, catalog, log));
        append_little(oids, table->oid);
    }
    if (oids.empty()) return {};
    TRY(log_record(ChangeRecordKind::kTruncate, flags, transaction.change_log()));
    return log_string(oids, transaction.change_log());
}

Status capture_message(std::string_view prefix, std::string_view content,
                       Transaction& transaction) {
    if (!TRY(transaction.records_changes(kUnrecordedChangesLock))) return {};
    ChangeLog& log = transaction.change_log();
    TRY(log_record(ChangeRecordKind::kMessage, 0, log));
    TRY(log_string(prefix, log));
    return log_string(content, log);
}

}  // namespace aerolith
