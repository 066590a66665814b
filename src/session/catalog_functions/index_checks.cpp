// Verifies a B-tree index for the amcheck extension. Compares order-independent checksums of the stored entries and of
// the entries that the rows should have, so that it needs neither a sort nor memory.
#include "catalog/toast_tables.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/alter_table/table_rewrite.h"
#include "executor/rows/index_writer.h"
#include "session/backend/backend.h"
#include "session/catalog_functions/list.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

Result<std::uint64_t> entry_checksum(const TableFormat& format, std::string_view key,
                                     std::string_view value) {
    return hash_bytes(std::string(key) + TRY(format.row_key_of(key, value)));
}

Result<std::uint64_t> checksum_of_rows(const RelationPtr& table, const IndexDescriptor& index,
                                       const Snapshot& snapshot, StatementContext& session) {
    const std::unique_ptr<ExecContext> exec = session.make_exec_context();
    IndexKeys keys(table, *exec);
    const TableFormatPtr format = table_format(table);
    TableFormat::Entry entry;
    std::uint64_t sum = 0;
    const auto add = [&](const Chunk& rows, const std::string_view* row_keys) -> Status {
        for (std::size_t row = 0; row < rows.size; ++row) {
            const IndexKeys::Values computed = TRY(keys.compute(index, rows, row));
            if (!computed.included) continue;
            format->index_entry(index, rows, row, row_keys[row], computed.values, entry);
            sum += TRY(entry_checksum(*format, entry.key, entry.value));
        }
        return {};
    };
    TRY(scan_rows(table, KeySpan::of_prefix(index_prefix(table->storage)), snapshot,
                  session.transaction(), session.eval(), add));
    return sum;
}

Result<std::uint64_t> checksum_of_entries(const RelationPtr& table, const IndexDescriptor& index,
                                          const Snapshot& snapshot, StatementContext& session) {
    const TableFormatPtr format = table_format(table);
    const auto entries =
        TRY(session.transaction().scan(snapshot, KeySpan::of_prefix(index_prefix(index.storage))));
    std::uint64_t sum = 0;
    KeyValueBatch batch;
    do {
        TRY(session.eval().check_interrupts());
        TRY(entries->next(batch, kVectorSize));
        for (std::size_t i = 0; i < batch.size(); ++i)
            sum += TRY(entry_checksum(*format, batch.key(i), batch.value(i)));
    } while (!batch.empty());
    return sum;
}

Status verify_ordered_index(const RelationPtr& table, const IndexDescriptor& index,
                            Backend& session) {
    if (index.method != "btree" || table->partition_key)
        return Error(SqlState::kFeatureNotSupported,
                     "only B-Tree indexes are supported as targets for verification")
            .detail(fmt::format("Relation \"{}\" is not a B-Tree index.", index.name));
    if (!index.valid)
        return error(SqlState::kFeatureNotSupported, "cannot check index \"{}\"", index.name)
            .detail("Index is not valid.");
    const ScopedRoleSwitch owner(table->owner, session);
    // An index that stores the rows has no entries to compare, so the rows are only decoded.
    if (index.storage == table->storage)
        return scan_rows(table, session,
                         [](const Chunk&, const std::string_view*) { return Status(); });
    const LatestRowsSnapshot newest(session);
    const std::uint64_t expected = TRY(checksum_of_rows(table, index, newest.snapshot(), session));
    if (expected == TRY(checksum_of_entries(table, index, newest.snapshot(), session))) return {};
    return error(SqlState::kIndexCorrupted, "index \"{}\" does not match the rows of table \"{}\"",
                 index.name, table->name)
        .hint("Please REINDEX it.");
}

Result<Value> bt_index_check(Backend& session, const std::vector<Value>& arguments) {
    const Oid oid = oid_at(arguments, 0);
    RelationPtr table = session.catalog().table_of_part(oid);
    if (table) {
        TRY(session.transaction().lock_relation(table->oid, RelationLockMode::kAccessShare));
        table = TRY(session.catalog_state().newest_relation(table->oid));
    }
    if (table && ToastRelation{table, true}.oid() == oid) {
        // Decoding the rows looks up every chunk that they refer to.
        TRY(scan_rows(table, session,
                      [](const Chunk&, const std::string_view*) { return Status(); }));
        return Value::of<std::string_view>({type_oid::kVoid}, "");
    }
    if (!table || std::ranges::count(table->indexes, oid, &IndexDescriptor::oid) == 0)
        return error(SqlState::kWrongObjectType, "\"{}\" is not an index",
                     session.eval().relation_name(oid));
    TRY(verify_ordered_index(table, *std::ranges::find(table->indexes, oid, &IndexDescriptor::oid),
                             session));
    return Value::of<std::string_view>({type_oid::kVoid}, "");
}

constexpr CatalogFunction kIndexCheckCalls[] = {{"bt_index_check", bt_index_check}};

}  // namespace

std::span<const CatalogFunction> index_check_calls() {
    return kIndexCheckCalls;
}

}  // namespace aerolith
