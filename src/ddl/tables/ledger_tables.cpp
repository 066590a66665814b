#include "ddl/tables/ledger_tables.h"

#include <fmt/ranges.h>

#include "catalog/column_masks.h"
#include "catalog/inheritance.h"
#include "catalog/predefined_roles.h"
#include "ddl/access/authorize.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/tables/ledger_placement.h"
#include "ddl/tables/ledger_retention.h"
#include "ddl/tables/ledger_rows.h"
#include "executor/rows/ledger_capture.h"
#include "functions/text/text_functions.h"
#include "security/secure_random.h"
#include "storage/mvcc/ledger_keys.h"
#include "txn/transaction_manager.h"
#include "types/type_info.h"
#include "types/user_defined/type_nesting.h"

namespace aerolith {
namespace {

Status check_ledger_definition(const RelationDescriptor& table, std::string_view mode) {
    if (table.kind != RelationKind::kTable || table.temporary)
        return error(SqlState::kWrongObjectType,
                     "\"{}\" cannot be a ledger table because it is not a permanent table",
                     table.name);
    if (const std::string_view own = table.option("ledger"); !own.empty() && own != mode)
        return error(SqlState::kWrongObjectType,
                     "table \"{}\" must have the same option \"ledger\" as its parent", table.name);
    for (const auto& [name, type] : kLedgerVersionColumns)
        if (table.find_column(name))
            return error(SqlState::kDuplicateColumn,
                         "column name \"{}\" is reserved in a ledger table", name);
    if (table.expiry && mode == "append_only") return ledger_forbids("expire the rows of", table);
    return {};
}

/// `table` is null if it was dropped.
Status check_ledger_change(const RelationDescriptor& old, const RelationDescriptor* table,
                           const Catalog& catalog) {
    for (const Oid oid : old.parents) {
        const RelationPtr parent = catalog.relation(oid);
        if (parent && ledger_table_id(*parent) &&
            (!table || std::ranges::count(table->parents, oid) == 0))
            return ledger_forbids("remove a partition or child from", *parent);
    }
    if (!table) return {};
    if (table->option("ledger") != old.option("ledger") ||
        ledger_table_id(*table) != ledger_table_id(old))
        return ledger_forbids("change the ledger options of", old);
    for (const ColumnDescriptor& column : old.columns) {
        const ColumnDescriptor& now = table->column(column.number);
        if (is_append_only(old) && !column.dropped && now.dropped)
            return ledger_forbids("drop a column of", old);
        // Earlier versions would show the new expression's values.
        if (!now.dropped && column.generated == 'v' && now.generated == 'v' &&
            (column.type != now.type || column.default_value->nodes != now.default_value->nodes))
            return ledger_forbids("change a virtual generated column of", old);
    }
    for (const ColumnDescriptor& column : table->columns)
        if (column.number >= old.next_column && !column.dropped && column.generated == 'v')
            return ledger_forbids("add a virtual generated column to", old);
    return {};
}

class LedgerDefinitions {
  public:
    LedgerDefinitions(const FinishedDefinition& statement, const LedgerVersionProbe& has_versions,
                      StatementContext& context)
        : statement_(statement), has_versions_(has_versions), context_(context) {}

    Status run() {
        std::set<std::string> keys;
        for (const std::string& key : context_.store().changes().subspan(statement_.first_change))
            if (TRY(parse_descriptor_key(key)).object_class == ObjectClass::kRelation)
                keys.insert(key);
        for (const std::string& key : keys) TRY(compare(key));
        for (const std::string& key : keys)
            if (const RelationPtr table =
                    context_.catalog().relation(TRY(parse_descriptor_key(key)).oid))
                TRY(apply_mode(*table));
        return {};
    }

  private:
    /// Reads the stored descriptors, because the catalog at the statement's start may predate a lock wait.
    Status compare(const std::string& key) {
        RowBuffer before, after;
        bool exists = false;
        {
            const LatestRowsSnapshot newest(context_);
            Transaction& transaction = context_.transaction();
            if (!TRY(transaction.get({newest.snapshot().timestamp, statement_.first_command}, key,
                                     before)))
                return {};
            exists = TRY(transaction.get(newest.snapshot(), key, after));
        }
        if (exists && before.view() == after.view()) return {};
        const auto old =
            std::make_shared<const RelationDescriptor>(TRY(decode_relation(before.view())));
        if (!ledger_table_id(*old)) return {};
        RelationPtr table;
        if (exists)
            table = std::make_shared<const RelationDescriptor>(TRY(decode_relation(after.view())));
        TRY(check_ledger_change(*old, table.get(), context_.catalog()));
        if (!table) return record(LedgerKind::kDrop, *old, TRY(dropped_masks(*old, nullptr)));
        for (const Oid oid : table->parents)
            if (const RelationPtr parent = context_.catalog().relation(oid);
                parent && ledger_table_id(*parent) && std::ranges::count(old->parents, oid) == 0)
                TRY(check_no_history(*table, *parent));
        if (statement_.kind == ast::StatementKind::kTruncate)
            return {};  // see record_ledger_truncate()
        TRY(save_ledger_placement(*table, old->placement, context_));
        TRY(save_ledger_retention(*table, old.get(), context_));
        TRY(record(LedgerKind::kDefine, *table, TRY(dropped_masks(*old, table.get()))));
        return record_rewritten_rows(old, statement_.first_command, table, context_);
    }

    /// Lists the columns that `old` or one of its ancestors masked, and that `table`, which may be null, no longer has.
    /// The statement can have dropped the ancestors too.
    Result<std::string> dropped_masks(const RelationDescriptor& old,
                                      const RelationDescriptor* table) {
        const LatestRowsSnapshot newest(context_);
        std::set<std::string> names;
        std::set<Oid> seen;
        for (std::vector<Oid> open{old.oid}; !open.empty();) {
            const Oid oid = open.back();
            open.pop_back();
            RowBuffer stored;
            if (!seen.insert(oid).second ||
                !TRY(context_.transaction().get(
                    {newest.snapshot().timestamp, statement_.first_command},
                    context_.store().descriptor_key(ObjectClass::kRelation, oid), stored)))
                continue;
            const RelationDescriptor holder = TRY(decode_relation(stored.view()));
            open.insert(open.end(), holder.parents.begin(), holder.parents.end());
            for (const PolicyDescriptor& policy : holder.policies) {
                if (policy.command != kMaskCommand) continue;
                const ColumnDescriptor* column =
                    old.find_column(holder.column(column_of_mask(*policy.visible)).name);
                if (column && (!table || table->column(column->number).dropped))
                    names.insert(quoted_name(column->name));
            }
        }
        return fmt::to_string(fmt::join(names, ", "));
    }

    /// Earlier versions in `table` or its descendants would appear in the past of `parent`. A ledger table without any
    /// is allowed, because pg_dump creates partitions before it attaches them.
    Status check_no_history(const RelationDescriptor& table, const RelationDescriptor& parent) {
        std::set<LedgerTableId> ids{ledger_table_id(table)};
        for (const RelationPtr& child : descendants_of(table.oid, context_.catalog()))
            ids.insert(ledger_table_id(*child));
        ids.erase(0);
        if (ids.empty() || !TRY(has_versions_(ids))) return {};
        return ledger_forbids("add a partition or child with its own history to", parent);
    }

    Status apply_mode(const RelationDescriptor& table) {
        bool inherits_mode = false;
        for (const Oid oid : table.parents) {
            const RelationPtr parent = context_.catalog().relation(oid);
            if (!parent || !ledger_table_id(*parent)) continue;
            TRY(enable(table.oid, parent->option("ledger")));
            inherits_mode = true;
        }
        // The options of a foreign table belong to its wrapper.
        if (table.server) return {};
        if (const std::string_view mode = table.option("ledger"); !mode.empty()) {
            if (!inherits_mode && !ledger_table_id(table)) TRY(check_may_create_ledger(table));
            return enable(table.oid, mode);
        }
        if (inherits_mode || table.option(kLedgerRetainUntil).empty()) return {};
        return error(SqlState::kInvalidParameterValue, "option \"{}\" requires option \"ledger\"",
                     kLedgerRetainUntil);
    }

    /// A ledger table keeps the owner of the database from dropping it, even after the table is gone.
    Status check_may_create_ledger(const RelationDescriptor& table) {
        const AccessChecker authority = authority_of(context_);
        const Oid role = context_.current_role();
        if (authority.acts_as(role, kDatabaseOwnerRole) ||
            authority.acts_as(role, kCreateLedgerRole))
            return {};
        return error(SqlState::kInsufficientPrivilege,
                     "permission denied to make \"{}\" a ledger table", table.name)
            .detail(
                "Only the owner of the database and members of pg_create_ledger may create ledger "
                "tables.")
            .hint("Ask a superuser to run GRANT pg_create_ledger TO the role.");
    }

    /// Makes a table and its descendants ledger tables, unless they already are.
    Status enable(Oid oid, std::string_view mode) {
        RelationPtr table = context_.catalog().relation(oid);
        if (table && !ledger_table_id(*table)) {
            TRY(context_.transaction().lock_relation(oid, RelationLockMode::kAccessExclusive));
            TRY(context_.storage().transactions().catch_up(context_.cancel_token()));
            TRY(context_.refresh_catalog());
            table = context_.catalog().relation(oid);
        }
        if (!table) return {};
        TRY(check_ledger_definition(*table, mode));
        if (ledger_table_id(*table)) return {};
        if (!context_.claim_table_for_ddl(oid) || table->copy || table->detach_pending)
            return error(
                SqlState::kObjectInUse,
                "cannot make \"{}\" a ledger table while another statement on it is unfinished",
                table->name);
        TRY(check_no_history(*table, *table));
        const auto changed = std::make_shared<RelationDescriptor>(*table);
        if (table->option("ledger").empty())
            changed->options.push_back(fmt::format("ledger={}", mode));
        const auto random =
            load_little<LedgerTableId>(secure_random_bytes(sizeof(LedgerTableId)).data());
        changed->options.push_back(fmt::format("ledger_id={}", random % INT64_MAX + 1));
        TRY(context_.save(*changed));
        TRY(save_ledger_placement(*changed, "", context_));
        TRY(save_ledger_retention(*changed, nullptr, context_));
        TRY(record(LedgerKind::kDefine, *changed));
        TRY(record_ledger_baseline(changed, context_));
        for (const RelationPtr& child : descendants_of(oid, context_.catalog()))
            TRY(enable(child->oid, mode));
        return {};
    }

    Status record(LedgerKind kind, const RelationDescriptor& table,
                  std::string_view dropped_masks = {}) {
        const SchemaDescriptor* schema = context_.catalog().schema(table.schema);
        std::string columns, fields;
        for (const ColumnDescriptor& column : table.columns)
            if (!column.dropped && kind != LedgerKind::kDrop)
                columns += fmt::format("{}{} {} {}", columns.empty() ? "" : ", ", column.number,
                                       quoted_name(column.name), format_type(column.type));
        append_ledger_field(
            1, (schema ? quoted_name(schema->name) + '.' : "") + quoted_name(table.name), fields);
        append_ledger_field(2, table.option("ledger"), fields);
        append_ledger_field(3, columns, fields);
        // The query can contain values, which could not be erased here.
        append_ledger_field(4,
                            statement_.kind == ast::StatementKind::kCreateTableAs
                                ? "CREATE TABLE AS"
                                : statement_.text,
                            fields);
        if (!dropped_masks.empty())
            append_ledger_field(kLedgerDroppedMasksField, dropped_masks, fields);
        return record_in_ledger(kind, ledger_table_id(table), fields,
                                *context_.make_exec_context());
    }

    const FinishedDefinition& statement_;
    const LedgerVersionProbe& has_versions_;
    StatementContext& context_;
};

}  // namespace

Status record_ledger_definitions(const FinishedDefinition& statement,
                                 const LedgerVersionProbe& has_versions,
                                 StatementContext& context) {
    return LedgerDefinitions(statement, has_versions, context).run();
}

Status record_ledger_truncate(const RelationDescriptor& table, StatementContext& context) {
    const LedgerTableId id = ledger_table_id(table);
    if (!id) return {};
    if (is_append_only(table)) return ledger_forbids("truncate", table);
    return record_in_ledger(LedgerKind::kReset, id, {}, *context.make_exec_context());
}

Status check_type_not_in_ledger(Oid type, const Catalog& catalog) {
    for (const auto& [oid, table] : catalog.relations()) {
        if (!ledger_table_id(*table)) continue;
        for (const ColumnDescriptor& column : table->columns)
            if (!column.dropped && type_contains(column.type.oid, type))
                return ledger_forbids("change a type that is stored in", *table);
    }
    return {};
}

static Status erase_ledger_rows(const std::string& prefix, StatementContext& context) {
    Transaction& transaction = context.transaction();
    const LatestRowsSnapshot newest(context);
    const auto cursor = TRY(transaction.scan(newest.snapshot(), KeySpan::of_prefix(prefix)));
    for (KeyValueBatch batch;;) {
        TRY(context.eval().check_interrupts());
        TRY(cursor->next(batch, kVectorSize));
        if (batch.empty()) return {};
        std::vector<Transaction::RowToLock> rows;
        for (std::size_t i = 0; i < batch.size(); ++i)
            rows.push_back({batch.key(i), RowLockMode::kUpdate});
        transaction.lock_ahead(rows);
        for (const auto& [key, mode] : rows) {
            TRY(transaction.lock_row(key, mode));
            TRY(transaction.erase(key));
        }
    }
}

Status drop_ledger(Oid database, StatementContext& context) {
    std::string prefix(kLedgerIndexPrefix);
    append_big(prefix, database);
    TRY(erase_ledger_rows(prefix, context));
    return erase_ledger_rows(ledger_key(database, LedgerRow::kBlock), context);
}

}  // namespace aerolith
