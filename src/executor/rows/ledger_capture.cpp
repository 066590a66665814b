#include "executor/rows/ledger_capture.h"

#include "security/secure_random.h"
#include "txn/session_slot.h"
#include "txn/writes/storage_meter.h"
#include "types/type_info.h"

namespace aerolith {

const FormatSettings& ledger_format() {
    static const FormatSettings settings;
    return settings;
}

void append_ledger_field(std::int16_t number, std::string_view text, std::string& out) {
    append_big(out, number);
    append_big(out, static_cast<std::uint32_t>(text.size()));
    out += text;
}

void append_ledger_row(const RelationDescriptor& table, const Chunk& rows, std::size_t row,
                       std::string& out) {
    auto next = rows.columns.begin();
    for (const ColumnDescriptor& column : table.columns) {
        if (column.dropped) continue;
        const Vector& values = *next++;
        if (column.generated == 'v' || values.is_null(row)) continue;
        append_ledger_field(column.number, {}, out);
        const std::size_t start = out.size();
        type_info(column.type.oid).print(values.at(row), ledger_format(), out);
        const auto length = static_cast<std::uint32_t>(out.size() - start);
        store_little(out.data() + start - sizeof length, byte_swap(length));
    }
}

Status append_ledger_record(LedgerKind kind, LedgerTableId table, std::string_view role,
                            std::string_view fields, Transaction& transaction) {
    // A sealed entry is one stored row. A record that could not be sealed would block all later ones.
    constexpr std::size_t kMaxBytes = 16u << 20;
    if (fields.size() > kMaxBytes)
        return error(SqlState::kProgramLimitExceeded,
                     "row is too big for a ledger table: size {}, maximum size {}", fields.size(),
                     kMaxBytes);
    ChangeLog& log = *TRY(transaction.ledger_log());
    if (log.empty()) TRY(log.append(secure_random_bytes(kLedgerSeedBytes)));
    if (begins_version(kind) || ends_version(kind)) log.flags |= ChangeHead::kHasLedgerRows;
    char length[sizeof(std::uint32_t)];
    char head[1 + sizeof table + sizeof length] = {static_cast<char>(kind)};
    store_little(head + 1, table);
    store_little(head + 1 + sizeof table, static_cast<std::uint32_t>(role.size()));
    store_little(length, static_cast<std::uint32_t>(fields.size()));
    TRY(log.append({head, sizeof head}));
    TRY(log.append(role));
    TRY(log.append({length, sizeof length}));
    return log.append(fields);
}

Status record_in_ledger(LedgerKind kind, LedgerTableId table, std::string_view fields,
                        ExecContext& context) {
    const RoleDescriptor* role = context.session.catalog->role(context.session.role);
    if (!role)
        return error(SqlState::kUndefinedObject, "role {} was concurrently dropped",
                     context.session.role);
    return append_ledger_record(kind, table, role->name, fields, context.transaction);
}

Status record_ledger_change(LedgerTableId id, const TableFormat& format, const IndexedRow* before,
                            const IndexedRow* after, const UnreadValues& unread,
                            ExecContext& context) {
    std::string& fields = TRY(context.transaction.ledger_log())->scratch;
    const auto record = [&](LedgerKind kind, const IndexedRow& row,
                            std::span<const std::int16_t> columns) -> Status {
        const std::optional<Chunk> loaded =
            TRY(load_captured_row(format, row, columns, context.transaction));
        fields.clear();
        append_ledger_row(format.table(), loaded ? *loaded : row.rows, loaded ? 0 : row.row,
                          fields);
        TRY(record_in_ledger(kind, id, fields, context));
        constexpr std::size_t kSealingBytes = 200;  // more than sealing adds to an entry
        StorageMeter* meter = context.transaction.session().storage_meter;
        return meter && meter->is_active ? meter->add(context.transaction, format.table().storage,
                                                      fields.size() + kSealingBytes)
                                         : Status();
    };
    if (!before) return record(LedgerKind::kInsert, *after, {});
    if (is_append_only(format.table()))
        return ledger_forbids(after ? "update" : "delete from", format.table());
    TRY(record(after ? LedgerKind::kUpdateFrom : LedgerKind::kDelete, *before, unread.in_old_rows));
    return after ? record(LedgerKind::kUpdateTo, *after, unread.in_new_rows) : Status();
}

}  // namespace aerolith
