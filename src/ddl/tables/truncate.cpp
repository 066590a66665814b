#include <fmt/ranges.h>

#include "catalog/foreign_tables.h"
#include "catalog/inheritance.h"
#include "ddl/access/authorize.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/handlers.h"
#include "ddl/names.h"
#include "ddl/sharding/storage_id.h"
#include "ddl/tables/ledger_tables.h"
#include "ddl/tables/parents.h"
#include "ddl/tables/referencing.h"
#include "executor/counts/transaction_counts.h"
#include "executor/rows/change_capture.h"
#include "executor/triggers/row_triggers.h"
#include "parser/ast/truncate.h"
#include "planner/bind/bound_statement.h"

namespace aerolith {

namespace {

/// Tables to empty: those named, their descendants and, with CASCADE, those that refer to them.
Result<std::vector<RelationPtr>> tables_to_truncate(const ast::TruncateStatement& statement,
                                                    StatementContext& context) {
    std::vector<RelationPtr> tables;
    for (const ast::RelationRef* ref : statement.relations) {
        // Check the privilege first, so that an unauthorized role cannot queue for the lock.
        RelationPtr named = TRY(find_relation(ref->name, context));
        if (named->kind == RelationKind::kTable || named->server)
            TRY(require_privilege(*named, privilege::kTruncate, context));
        tables.push_back(
            TRY(lock_table_or_foreign(ref->name, RelationLockMode::kAccessExclusive, context)));
        TRY(require_privilege(*tables.back(), privilege::kTruncate, context));
    }
    const auto is_skipped = [&](const RelationDescriptor& table) {
        return is_of_another_session(table, context);
    };
    auto listed = [&](Oid oid) {
        return std::ranges::any_of(tables,
                                   [&](const RelationPtr& table) { return table->oid == oid; });
    };
    for (std::size_t i = 0; i < statement.relations.size(); ++i) {
        if (statement.relations[i]->only && tables[i]->partition_key)
            return Error(SqlState::kWrongObjectType, "cannot truncate only a partitioned table")
                .hint(
                    "Do not specify the ONLY keyword, or use TRUNCATE ONLY on the partitions "
                    "directly.");
        if (statement.relations[i]->only) continue;
        TRY(lock_descendants(tables[i]->oid, RelationLockMode::kAccessExclusive, context,
                             is_skipped));
        for (RelationPtr& descendant :
             descendants_of(tables[i]->oid, context.catalog(), DetachPolicy::kLeftOut)) {
            if (!is_skipped(*descendant) && !listed(descendant->oid))
                tables.push_back(std::move(descendant));
        }
    }
    for (std::size_t i = 0; i < tables.size(); ++i) {
        std::vector<ForeignKeyUse> uses = references_to_rows(*tables[i], context.catalog());
        std::ranges::sort(uses, {}, [](const ForeignKeyUse& use) { return use.table->oid; });
        for (const ForeignKeyUse& use : uses) {
            if (listed(use.table->oid)) continue;
            if (statement.behavior != ast::DropBehavior::kCascade) {
                return Error(SqlState::kFeatureNotSupported,
                             "cannot truncate a table referenced in a foreign key constraint")
                    .detail(fmt::format("Table \"{}\" references \"{}\".", use.table->name,
                                        tables[i]->name))
                    .hint(fmt::format(
                        "Truncate table \"{}\" at the same time, or use TRUNCATE ... CASCADE.",
                        use.table->name));
            }
            context.notice(Severity::kNotice, "truncate cascades to table \"{}\"", use.table->name);
            TRY(require_privilege(*use.table, privilege::kTruncate, context));
            TRY(context.transaction().lock_relation(use.table->oid,
                                                    RelationLockMode::kAccessExclusive));
            tables.push_back(use.table);
        }
    }
    for (const RelationPtr& table : tables) {
        TRY(require_unused(*table, "TRUNCATE", context));
        if (table->server)
            TRY(check_foreign_change(*table, TriggerDescriptor::kTruncate, context.catalog()));
    }
    return tables;
}

/// Sends one statement to each server, because foreign keys may link its tables.
Status truncate_foreign_tables(const std::vector<RelationPtr>& tables,
                               const ast::TruncateStatement& statement, StatementContext& context) {
    std::map<Oid, std::vector<std::string>> by_server;
    for (const RelationPtr& table : tables)
        if (table->server)
            by_server[table->server].push_back(remote_table_name(*table, context.catalog()));
    for (const auto& [server, names] : by_server) {
        const ForeignCall call{
            .server = server,
            .writes = true,
            .sql =
                fmt::format("TRUNCATE {}{}{}", fmt::join(names, ", "),
                            statement.restart_identity ? " RESTART IDENTITY" : "",
                            statement.behavior == ast::DropBehavior::kCascade ? " CASCADE" : "")};
        TRY(context.eval().open_routine(foreign_scan_routine(), call.arguments()));
    }
    return {};
}

/// BEFORE or AFTER TRUNCATE.
Status fire_triggers(const std::vector<RelationPtr>& tables,
                     Status (Triggers::*at)(Triggers::Operation), StatementContext& context) {
    const std::unique_ptr<ExecContext> exec = context.make_exec_context();
    for (const RelationPtr& table : tables) {
        if (table->triggers.empty()) continue;
        std::vector<std::int16_t> row;
        for (const ColumnDescriptor& column : table->columns)
            if (!column.dropped) row.push_back(column.number);
        Triggers triggers(table, std::move(row), *exec);
        TRY((triggers.*at)(TriggerDescriptor::kTruncate));
    }
    while (!exec->statement.events.empty())
        for (const DeferredEvent& event : TRY(exec->statement.events.pop_batch()))
            TRY(fire_trigger(*as_trigger(event), *exec->session.internal));
    return {};
}

}  // namespace

/// Gives the table and its indexes new storage. The old rows remain readable for older snapshots and are removed later.
Result<std::string> execute_truncate(const ast::TruncateStatement& statement,
                                     StatementContext& context) {
    const std::vector<RelationPtr> tables = TRY(tables_to_truncate(statement, context));
    std::vector<RelationAccess> accesses;
    for (const RelationPtr& table : tables)
        accesses.push_back({.relation = table->oid, .needed = privilege::kTruncate});
    TRY(context.report_access(accesses, {}));
    TRY(fire_triggers(tables, &Triggers::before_statement, context));
    TRY(capture_truncate(
        tables,
        (statement.behavior == ast::DropBehavior::kCascade ? kTruncateCascades : 0) |
            (statement.restart_identity ? kTruncateRestartsIdentity : 0),
        context.catalog(), context.transaction()));
    TRY(truncate_foreign_tables(tables, statement, context));
    for (const RelationPtr& locked : tables) {
        // A trigger can have renamed the table or changed its privileges.
        const RelationPtr table = context.catalog().relation(locked->oid);
        if (!table || table->server) continue;
        TRY(record_ledger_truncate(*table, context));
        const TableStatisticsPtr known = context.catalog().statistics(table->oid);
        context.counts().truncated(table->oid, known ? static_cast<std::int64_t>(known->rows) : 0);
        drop_storage(*table, context);
        RelationDescriptor changed = *table;
        TRY(allocate_new_storage(changed, context));
        TRY(context.store().put(changed));
        if (statement.restart_identity) {
            for (const auto& [oid, sequence] : context.catalog().relations()) {
                if (!sequence->sequence || sequence->sequence->owner_table != table->oid) continue;
                TRY(require_owner(*sequence, context));
                RelationDescriptor restarted = *sequence;
                context.discard_sequence_on_commit(oid, restarted.sequence->generation);
                restarted.sequence->generation = TRY(context.new_oid());
                restarted.sequence->restart.reset();
                TRY(context.store().put(restarted));
            }
        }
    }
    TRY(context.catalog_changed());
    TRY(fire_triggers(tables, &Triggers::after_statement, context));
    return std::string("TRUNCATE TABLE");
}

}  // namespace aerolith
