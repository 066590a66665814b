#include "executor/rows/change_capture.h"

#include "catalog/descriptor_codec.h"
#include "executor/overflow/overflow_reader.h"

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

Status log_definition(const RelationDescriptor& table, ChangeLog& log) {
    if (!log.needs_definition(table.oid)) return {};
    TRY(log_record(ChangeRecordKind::kDefinition, table.oid, log));
    return log_string(encode_descriptor(table), log);
}

/// Appends a row, in which the columns `unread` may hold references to out-of-line values.
Status log_row(const TableFormat& format, const IndexedRow& row,
               std::span<const std::int16_t> unread, Transaction& transaction) {
    const std::optional<Chunk> loaded = TRY(load_captured_row(format, row, unread, transaction));
    ChangeLog& log = transaction.change_log();
    format.encode_row(loaded ? *loaded : row.rows, loaded ? 0 : row.row, log.scratch);
    return log_string(log.scratch, log);
}

}  // namespace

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

Status capture_row(const TableFormat& format, const IndexedRow* before, const IndexedRow* after,
                   const UnreadValues& unread, Transaction& transaction) {
    using enum ChangeRecordKind;
    ChangeLog& log = transaction.change_log();
    TRY(log_definition(format.table(), log));
    TRY(log_record(!before ? kInsert : after ? kUpdate : kDelete, format.table().oid, log));
    if (!before) return log_row(format, *after, {}, transaction);
    TRY(log_row(format, *before, unread.in_old_rows, transaction));
    return after ? log_row(format, *after, unread.in_new_rows, transaction) : Status();
}

Status capture_truncate(const std::vector<RelationPtr>& tables, std::uint32_t flags,
                        Transaction& transaction) {
    std::string oids;
    std::set<Oid> listed;
    for (const RelationPtr& table : tables) {
        if (!is_streamed(*table) || !TRY(transaction.records_changes(table->oid)) ||
            !listed.insert(table->oid).second)
            continue;
        TRY(log_definition(*table, transaction.change_log()));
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
