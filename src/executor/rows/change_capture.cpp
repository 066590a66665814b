#include "executor/rows/change_capture.h"

#include "catalog/descriptor_codec.h"
#include "catalog/inheritance.h"
#include "executor/foreign_keys/foreign_keys.h"
#include "executor/overflow/overflow_reader.h"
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

}  // namespace

Result<bool> captures_rows(const RelationDescriptor& table, ExecContext& context) {
    Transaction& transaction = context.transaction;
    if (!is_streamed(table) || !TRY(transaction.records_changes(table.oid))) return false;
    if (transaction.records_rows_of(table.oid)) return true;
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
    Chunk one = row.rows;
    one.select(std::make_shared<Selection>(1, static_cast<std::uint32_t>(row.row)));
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
    TRY(log_record(!before ? kInsert : after ? kPatch : kDelete, format.table().oid, log));
    std::span<const std::int16_t> unread_after;
    if (before) {
        // A new row can only have references that the old row has.
        if (!TRY(
                encode_captured_row(format, *before, unread.in_old_rows, transaction, log.scratch)))
            unread_after = unread.in_new_rows;
        TRY(log_string(log.scratch, log));
    }
    if (!after) return false;
    const bool is_plain =
        TRY(encode_captured_row(format, *after, unread_after, transaction, encoded));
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
