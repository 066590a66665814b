// Verifies indexes and foreign keys, for the amcheck extension and after a repair. For a B-tree index, it compares
// order-independent checksums of the stored and the expected entries, and so needs neither a sort nor memory.
#include <fmt/ranges.h>

#include "catalog/cold_rows.h"
#include "catalog/system_columns.h"
#include "catalog/toast_tables.h"
#include "ddl/access/disclose.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/alter_table/altered_rows.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/tables/referencing.h"
#include "executor/foreign_keys/foreign_keys.h"
#include "executor/rows/index_writer.h"
#include "executor/rows/table_writer.h"
#include "extensions/support/definitions.h"
#include "session/feature.h"
#include "session/session_function.h"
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
                            StatementContext& session) {
    if (index.method != "btree" || table->partition_key)
        return Error(SqlState::kFeatureNotSupported,
                     "only B-Tree indexes are supported as targets for verification")
            .detail(fmt::format("Relation \"{}\" is not a B-Tree index.", index.name));
    if (!index.valid)
        return error(SqlState::kFeatureNotSupported, "cannot check index \"{}\"", index.name)
            .detail("Index is not valid.");
    const ScopedRoleSwitch owner(table->owner, session);
    // An index that stores the rows, or of a cold partition, has no entries to compare, so the rows are only decoded.
    if (index.storage == table->storage || is_cold(*table))
        return scan_rows(table, session,
                         [](const Chunk&, const std::string_view*) { return Status(); });
    const LatestRowsSnapshot newest(session);
    const std::uint64_t expected = TRY(checksum_of_rows(table, index, newest.snapshot(), session));
    if (expected == TRY(checksum_of_entries(table, index, newest.snapshot(), session))) return {};
    return error(SqlState::kIndexCorrupted, "index \"{}\" does not match the rows of table \"{}\"",
                 index.name, table->name)
        .hint("Please REINDEX it.");
}

Result<Value> bt_index_check(SessionContext& session, const std::vector<Value>& arguments) {
    const Oid oid = oid_at(arguments, 0);
    RelationPtr table = session.catalog().table_of_part(oid);
    if (table) {
        TRY(session.transaction().lock_relation(table->oid, RelationLockMode::kAccessShare));
        table = TRY(session.catalog_state().newest_relation(table->oid));
    }
    if (table) TRY(disclose({ValueExit::kVerification, table}, session));
    if (table && ToastRelation{table, true}.oid() == oid) {
        // Decoding the rows looks up every chunk that they refer to.
        TRY(scan_rows(table, session,
                      [](const Chunk&, const std::string_view*) { return Status(); }));
        return void_value();
    }
    if (!table || std::ranges::count(table->indexes, oid, &IndexDescriptor::oid) == 0)
        return error(SqlState::kWrongObjectType, "\"{}\" is not an index",
                     session.eval().relation_name(oid));
    TRY(verify_ordered_index(table, *std::ranges::find(table->indexes, oid, &IndexDescriptor::oid),
                             session));
    return void_value();
}

/// Locks the table, and returns its newest descriptor.
Result<RelationPtr> table_to_check(Oid oid, SessionContext& session) {
    TRY(session.transaction().lock_relation(oid, RelationLockMode::kAccessShare));
    RelationPtr table = TRY(session.catalog_state().newest_relation(oid));
    if (!table || table->storage == 0)
        return error(SqlState::kWrongObjectType, "\"{}\" does not store rows",
                     session.eval().relation_name(oid));
    TRY(disclose({ValueExit::kVerification, table}, session));
    return table;
}

/// Finds the rows of a table that lack a large value, or violate a NOT NULL or CHECK constraint.
class RowVerifier {
  public:
    RowVerifier(RelationPtr table, SessionContext& session)
        : table_(std::move(table)), format_(table_), session_(session), newest_(session) {}

    /// Returns the error of the first such row, with the keys of the first few.
    Status run() {
        RelationDescriptor unconstrained = *table_;
        unconstrained.constraints.clear();
        for (ColumnDescriptor& column : unconstrained.columns) column.not_null = false;
        rules_ = TRY(
            AlteredRows::make(std::make_shared<const RelationDescriptor>(std::move(unconstrained)),
                              table_, {}, session_));
        const auto cursor = TRY(session_.transaction().scan(
            newest_.snapshot(), KeySpan::of_prefix(index_prefix(table_->storage))));
        KeyValueBatch batch;
        do {
            TRY(session_.eval().check_interrupts());
            TRY(cursor->next(batch, kVectorSize));
            if (!batch.empty() && !verify(batch).ok()) TRY(find_invalid_rows(batch));
        } while (!batch.empty() && keys_.size() < kMaxNamed);
        if (!failure_) return {};
        std::vector<std::string> names;
        for (const std::int16_t column : table_->key_columns)
            names.push_back(table_->column(column).name);
        if (names.empty()) names.emplace_back("ctid");
        return std::move(*failure_)
            .detail(fmt::format("The invalid rows {} ({}) = {}.",
                                keys_.size() < kMaxNamed ? "are" : "include",
                                fmt::join(names, ", "), fmt::join(keys_, ", ")))
            .hint(
                "Update or delete these rows. If a large value is missing, first drop the "
                "incremental views and disable the triggers that read it.");
    }

  private:
    static constexpr std::size_t kMaxNamed = 100;

    Status verify(const KeyValueBatch& rows) {
        return decode_live(
            format_, rows, newest_.snapshot(), session_.transaction(),
            [&](const Chunk& chunk, const std::string_view*) { return rules_->check(chunk); });
    }

    Status find_invalid_rows(const KeyValueBatch& batch) {
        for (std::size_t i = 0; i < batch.size() && keys_.size() < kMaxNamed; ++i) {
            KeyValueBatch row;
            row.add(batch.key(i), batch.value(i));
            row.finish();
            Status verified = verify(row);
            if (verified.ok()) continue;
            const SqlState state = verified.error().state();
            if (state != SqlState::kDataCorrupted && state != SqlState::kNotNullViolation &&
                state != SqlState::kCheckViolation)
                return verified;
            if (!failure_) failure_.emplace(verified.take_error());
            keys_.push_back(TRY(key_of(row)));
        }
        return {};
    }

    Result<std::string> key_of(const KeyValueBatch& row) {
        std::vector<std::int16_t> columns = table_->key_columns;
        std::vector<Type> types;
        for (const std::int16_t column : columns) types.push_back(table_->column(column).type);
        if (columns.empty()) {
            columns = {kCtidColumn};
            types = {{type_oid::kTid}};
        }
        Chunk key;
        TRY(format_.decode(row.keys(), row.values(), 1, columns, types, key));
        return failing_row(key, 0, session_.eval().format());
    }

    const RelationPtr table_;
    const TableFormat format_;
    SessionContext& session_;
    const LatestRowsSnapshot newest_;
    std::unique_ptr<AlteredRows> rules_;
    std::optional<Error> failure_;
    std::vector<std::string> keys_;
};

Result<Value> check_relation(SessionContext& session, const std::vector<Value>& arguments) {
    if (!session.catalog().relation(oid_at(arguments, 0)))
        return bt_index_check(session, arguments);
    const RelationPtr table = TRY(table_to_check(oid_at(arguments, 0), session));
    const ScopedRoleSwitch owner(table->owner, session);
    TRY(RowVerifier(table, session).run());
    return void_value();
}

Result<Value> check_foreign_key(SessionContext& session, const std::vector<Value>& arguments) {
    const RelationPtr table = TRY(table_to_check(oid_at(arguments, 0), session));
    const auto name = arguments[1].as<std::string_view>();
    for (std::size_t i = 0; i < table->constraints.size(); ++i) {
        if (table->constraints[i].kind != 'f' || table->constraints[i].name != name) continue;
        const ScopedRoleSwitch owner(table->owner, session);
        TRY(verify_foreign_key(foreign_key_use(table, i, session.catalog()),
                               session.internal_queries(), session.eval().format()));
        return void_value();
    }
    return error(SqlState::kUndefinedObject, "foreign key \"{}\" for table \"{}\" does not exist",
                 name, table->name);
}

constexpr FunctionSpec kIndexCheckCalls[] = {
    volatile_call<check_relation>(
        15116, "aerolith.check_relation(regclass) -> void",
        "Raises an error if a table's rows are unreadable, or a B-tree index does "
        "not match them."),
    volatile_call<check_foreign_key>(
        15117, "aerolith.check_foreign_key(regclass, name) -> void",
        "Raises an error if a row of the table violates the named foreign key."),
};

// The amcheck extension (PostgreSQL manual, F.2).
BuiltInExtension amcheck_extension() {
    BuiltInExtension extension{"amcheck", "1.3", "verify that indexes match their tables"};
    extension.trusted = false;
    // The Boolean arguments request more thorough checks, and there is only the most thorough one.
    for (const char* head :
         {"bt_index_check(index regclass)", "bt_index_check(index regclass, heapallindexed bool)",
          "bt_index_parent_check(index regclass)",
          "bt_index_parent_check(index regclass, heapallindexed bool)",
          "bt_index_parent_check(index regclass, heapallindexed bool, rootdescend bool)"}) {
        extension.functions.push_back(
            extension_call<bt_index_check>(fmt::format("{} -> void", head)));
        extension.script += fmt::format("REVOKE ALL ON FUNCTION {} FROM PUBLIC;", head);
    }
    return extension;
}

}  // namespace

Feature amcheck_feature() {
    return {.functions = {kIndexCheckCalls}, .extensions = {amcheck_extension}};
}

}  // namespace aerolith
