#include "catalog/authority.h"
#include "catalog/index_methods.h"
#include "catalog/inheritance.h"
#include "catalog/virtual_table.h"
#include "common/stop_point.h"
#include "ddl/access/authorize.h"
#include "ddl/access/maintenance_access.h"
#include "ddl/alter_table/row_copy.h"
#include "ddl/catalog/table_size.h"
#include "ddl/command_progress.h"
#include "ddl/handlers.h"
#include "ddl/maintenance/analyze.h"
#include "ddl/names.h"
#include "ddl/objects/built_in_objects.h"
#include "ddl/tables/storage_clauses.h"
#include "executor/counts/transaction_counts.h"
#include "executor/rows/table_format.h"
#include "parser/ast/maintenance.h"
#include "runtime/blocking.h"
#include "runtime/failpoint.h"
#include "runtime/jobs.h"
#include "txn/gateway/commit_groups.h"
#include "txn/node/disk_space_guard.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

struct VacuumOptions {
    bool analyze = false;
    bool verbose = false;
    bool skip_locked = false;
    bool full = false;  ///< compacts all keys, and not only the ranges with much garbage
    bool index_cleanup = true, process_main = true, process_toast = true;
    bool parallel = false;  ///< permits workers, which is only an upper limit
    bool only_database_stats = false;
};

constexpr std::pair<std::string_view, bool VacuumOptions::*> kVacuumFlags[] = {
    {"analyze", &VacuumOptions::analyze},
    {"full", &VacuumOptions::full},
    {"index_cleanup", &VacuumOptions::index_cleanup},
    {"process_main", &VacuumOptions::process_main},
    {"process_toast", &VacuumOptions::process_toast},
    {"only_database_stats", &VacuumOptions::only_database_stats},
    // Rows never need freezing, and space is returned without the exclusive lock that TRUNCATE false avoids.
    {"freeze", nullptr},
    {"disable_page_skipping", nullptr},
    {"skip_database_stats", nullptr},
    {"truncate", nullptr},
};

Status read_vacuum_flag(const ast::Option& option, bool is_vacuum, VacuumOptions& options) {
    for (const auto& [name, flag] : kVacuumFlags) {
        if (name != option.name || !is_vacuum) continue;
        if (flag)
            options.*flag =
                option_is_on(option) || (name == "index_cleanup" && option.text == "auto");
        return {};
    }
    return error(SqlState::kSyntaxError, "unrecognized {} option \"{}\"",
                 is_vacuum ? "VACUUM" : "ANALYZE", option.name)
        .at(option.location);
}

Result<bool> permits_vacuum_workers(const ast::Option& option) {
    constexpr int kMaxWorkers = 1024;
    const bool has_value = option.type == ast::Option::Type::kInteger;
    if (has_value && option.integer >= 0 && option.integer <= kMaxWorkers)
        return option.integer > 0;
    return error(SqlState::kSyntaxError, "{} between 0 and {}",
                 has_value ? "parallel workers for vacuum must be"
                           : "parallel option requires a value",
                 kMaxWorkers)
        .at(option.location);
}

/// Only validates BUFFER_USAGE_LIMIT, because there is no buffer pool to limit.
Status check_buffer_usage_limit(const ast::Option& option) {
    constexpr std::pair<std::string_view, double> kUnits[] = {
        {"", 1}, {"B", 1.0 / 1024}, {"kB", 1}, {"MB", 1 << 10}, {"GB", 1 << 20}, {"TB", 1 << 30}};
    const std::string text = option.type == ast::Option::Type::kInteger
                                 ? std::to_string(option.integer)
                                 : std::string(option.text);
    char* unit = nullptr;
    const double number = std::strtod(text.c_str(), &unit);
    for (const auto& [name, kilobytes] : kUnits) {
        const double size = number * kilobytes;
        if (unit != text.c_str() && trim_spaces(std::string_view(unit)) == name &&
            (size == 0 || (size >= 128 && size <= 1 << 24)))
            return {};
    }
    return Error(SqlState::kInvalidParameterValue,
                 "BUFFER_USAGE_LIMIT option must be 0 or between 128 kB and 16777216 kB");
}

Result<VacuumOptions> read_options(const ast::VacuumStatement& statement) {
    VacuumOptions options;
    options.analyze = !statement.is_vacuum;
    for (const ast::Option& option : statement.options) {
        const bool on = option_is_on(option);
        if (option.name == "parallel" && statement.is_vacuum)
            options.parallel = TRY(permits_vacuum_workers(option));
        else if (option.name == "verbose")
            options.verbose = on;
        else if (option.name == "skip_locked")
            options.skip_locked = on;
        else if (option.name == "buffer_usage_limit")
            TRY(check_buffer_usage_limit(option));
        else
            TRY(read_vacuum_flag(option, statement.is_vacuum, options));
    }
    constexpr SqlState kConflict = SqlState::kFeatureNotSupported;
    if (options.full && options.parallel)
        return Error(kConflict, "VACUUM FULL cannot be performed in parallel");
    if (options.full && !options.analyze &&
        std::ranges::count(statement.options, "buffer_usage_limit", &ast::Option::name) > 0)
        return Error(kConflict, "BUFFER_USAGE_LIMIT cannot be specified for VACUUM FULL");
    if (options.full && !options.process_toast)
        return Error(kConflict, "PROCESS_TOAST required with VACUUM FULL");
    if (options.only_database_stats && !statement.relations.empty())
        return Error(kConflict, "ONLY_DATABASE_STATS cannot be specified with a list of tables");
    if (options.only_database_stats && (options.full || options.analyze))
        return Error(kConflict,
                     "ONLY_DATABASE_STATS cannot be specified with other VACUUM options");
    for (const ast::VacuumRelation& named : statement.relations)
        if (!named.columns.empty() && !options.analyze)
            return Error(kConflict,
                         "ANALYZE option must be specified when a column list is provided");
    options.index_cleanup = (options.index_cleanup || options.full) && options.process_main;
    return options;
}

std::string qualified_name(const RelationDescriptor& table, StatementContext& context) {
    return context.catalog().schema(table.schema)->name + "." + table.name;
}

void report_vacuuming(const RelationDescriptor& table, const VacuumOptions& options,
                      StatementContext& context) {
    if (options.verbose)
        context.notice(Severity::kInfo, "vacuuming \"{}.{}\"", context.database_name(),
                       qualified_name(table, context));
}

std::string names_of(const std::vector<RelationPtr>& tables) {
    if (tables.empty()) return "everything";
    std::string names;
    for (const RelationPtr& table : tables) names += (names.empty() ? "" : ", ") + table->name;
    return names;
}

/// Garbage-collects the keys with these prefixes, or the whole store if `prefixes` is empty. With `is_full`, compacts
/// all of them, and not only the ranges with much garbage.
Status vacuum_prefixes(std::span<const std::string> prefixes, bool is_full,
                       StatementContext& context) {
    Status status;
    run_blocking(&context.cancel_token(), [&](std::atomic<bool>& cancelled) {
        status = context.storage().vacuum(true, prefixes, &cancelled, is_full);
    });
    TRY(std::move(status));
    TRY(failpoint("vacuum.storage_collected", context.cancel_token()));
    return context.eval().check_interrupts();
}

/// The rows first, then the indexes.
Status vacuum_storages_of(const RelationDescriptor& table, const VacuumOptions& options,
                          StatementContext& context) {
    CommandProgress progress(ProgressView::kVacuum, {}, table.oid, "vacuuming heap", context);
    const auto blocks = table_blocks(table, context);
    progress.set("heap_blks_total", blocks);
    progress.set("heap_blks_scanned", blocks);
    if (options.process_main)
        TRY(vacuum_prefixes(std::array{index_prefix(table.storage)}, options.full, context));
    progress.set("heap_blks_vacuumed", blocks);
    progress.set_phase("vacuuming indexes");
    std::vector<std::string> others;
    for (const IndexId storage : table.storages())
        if (storage != table.storage &&
            (storage == table.overflow ? options.process_toast : options.index_cleanup))
            others.push_back(index_prefix(storage));
    return others.empty() ? Status() : vacuum_prefixes(others, options.full, context);
}

/// Garbage-collects the tables and their indexes, or the whole store if `tables` is empty.
Status collect_garbage(const std::vector<RelationPtr>& tables, const VacuumOptions& options,
                       StatementContext& context) {
    return run_as_job("VACUUM", names_of(tables), context.cancel_token(), [&](Job&) -> Status {
        for (const RelationPtr& table : tables) TRY(vacuum_storages_of(*table, options, context));
        if (!tables.empty()) return {};
        const CommandProgress progress(ProgressView::kVacuum, {}, kInvalidOid, "vacuuming heap",
                                       context);
        return vacuum_prefixes({}, options.full, context);
    });
}

void skip_table(StatementContext& context, SqlState state, std::string message) {
    context.notice({.severity = Severity::kWarning, .state = state, .message = std::move(message)});
}

void skip_unowned(std::string_view name, std::string_view command, StatementContext& context) {
    skip_table(context, SqlState::kWarning,
               fmt::format("permission denied to {} \"{}\", skipping it", command, name));
}

void skip_non_table(std::string_view name, const ast::VacuumStatement& statement,
                    StatementContext& context) {
    context.notice(Severity::kWarning,
                   "skipping \"{}\" --- cannot {} non-tables or special system tables", name,
                   statement.is_vacuum ? "vacuum" : "analyze");
}

/// System tables are computed on demand, so they have no old row versions.
bool is_system_table(const ast::RelationName& name, StatementContext& context) {
    const Result<const VirtualTable*> table = find_system_table(name, context);
    return table.ok() && *table;
}

bool owns_database(StatementContext& context) {
    AccessChecker authority = authority_of(context);
    auto database = context.catalog().databases().find(context.database());
    return database != context.catalog().databases().end() &&
           authority.owns(context.current_role(), database->second->owner);
}

bool may_vacuum(const RelationDescriptor& table, StatementContext& context) {
    return may_maintain(table, context) || owns_database(context);
}

/// Compacts each index in a separate transaction. Skips locked tables unless `waits` is true.
Status vacuum_indexes(const std::vector<RelationPtr>& tables, bool waits,
                      StatementContext& context) {
    if (context.transaction().read_only() || context.storage().disk_space().is_full()) return {};
    for (const RelationPtr& table : tables) {
        for (const IndexDescriptor& index : table->indexes) {
            const auto vacuum = kind_of(index).vacuum;
            if (!vacuum || !may_vacuum(*table, context)) continue;
            TRY(vacuum(table->oid, index.oid, waits ? WaitPolicy::kBlock : WaitPolicy::kSkipLocked,
                       context));
            TRY(context.next_transaction());
        }
    }
    return {};
}

/// Commits before waiting, if possible, so that it holds no other table locks that could cause a deadlock.
Result<LockOutcome> lock_next(const RelationDescriptor& table, bool waits,
                              StatementContext& context) {
    constexpr auto kMode = RelationLockMode::kShareUpdateExclusive;
    // Locking the partitions may require waiting.
    if (table.partition_key && context.is_sole_statement()) TRY(context.next_transaction());
    const LockOutcome outcome =
        TRY(context.transaction().lock_relation(table.oid, kMode, WaitPolicy::kSkipLocked));
    if (outcome != LockOutcome::kNotAvailable || !waits) return outcome;
    if (context.is_sole_statement()) TRY(context.next_transaction());
    return context.transaction().lock_relation(table.oid, kMode);
}

/// Locks the table and returns its latest descriptor. Returns nullptr, usually with a warning, if the role lacks
/// permission, the lock is unavailable or the table was dropped. A plain VACUUM without table names takes no locks.
Result<RelationPtr> lock_permitted(const RelationPtr& table, const ast::VacuumStatement& statement,
                                   const VacuumOptions& options, StatementContext& context) {
    const std::string_view word = statement.is_vacuum ? "vacuum" : "analyze";
    if (!may_vacuum(*table, context)) {
        skip_unowned(table->name, word, context);
        return RelationPtr();
    }
    if (statement.relations.empty() && !options.analyze) return table;
    const bool is_named = std::ranges::any_of(
        statement.relations,
        [&](const ast::VacuumRelation& named) { return named.relation.name == table->name; });
    if (TRY(lock_next(*table, !options.skip_locked, context)) == LockOutcome::kNotAvailable) {
        if (is_named || statement.relations.empty())
            skip_table(
                context, SqlState::kLockNotAvailable,
                fmt::format("skipping {} of \"{}\" --- lock not available", word, table->name));
        return RelationPtr();
    }
    TRY(context.refresh_catalog());
    RelationPtr now = context.catalog().relation(table->oid);
    if (!now && is_named)
        skip_table(
            context, SqlState::kUndefinedTable,
            fmt::format("skipping {} of \"{}\" --- relation no longer exists", word, table->name));
    return now;
}

/// Counting reads the whole table, so a large one is counted only when its size has changed noticeably.
bool needs_recount(const RelationDescriptor& table, StatementContext& context) {
    constexpr double kAlwaysCountedRows = 10'000, kMaxError = 0.05;
    const TableStatisticsPtr known = context.catalog().statistics(table.oid);
    return !known || known->rows <= kAlwaysCountedRows ||
           static_cast<double>(std::abs(context.counts().growth(table.oid))) >
               kMaxError * known->rows;
}

/// Updates statistics and returns the tables that could be locked.
Result<std::vector<RelationPtr>> update_table_statistics(const std::vector<RelationPtr>& tables,
                                                         const ast::VacuumStatement& statement,
                                                         const VacuumOptions& options,
                                                         StatementContext& context) {
    std::vector<RelationPtr> done;
    for (const RelationPtr& wanted : tables) {
        const RelationPtr table = TRY(lock_permitted(wanted, statement, options, context));
        if (!table) continue;
        done.push_back(table);
        if (statement.is_vacuum) report_vacuuming(*table, options, context);
        const bool counts_rows = !statement.relations.empty() && !table->partition_key &&
                                 (options.full || needs_recount(*table, context));
        if (statement.is_vacuum && options.process_main)
            context.counts().vacuumed(table->oid, counts_rows);
        if (options.analyze) {
            if (options.verbose)
                context.notice(Severity::kInfo, "analyzing \"{}\"",
                               qualified_name(*table, context));
            TRY(analyze_table(table, context));
            context.counts().analyzed(table->oid, false);
            TRY(context.catalog_changed());
        } else if (counts_rows) {
            TRY(count_rows(table, context));
        }
    }
    return done;
}

}  // namespace

Result<std::string> execute_vacuum(const ast::VacuumStatement& statement,
                                   StatementContext& context) {
    VacuumOptions options = TRY(read_options(statement));
    std::string tag = statement.is_vacuum ? "VACUUM" : "ANALYZE";
    if (statement.is_vacuum) TRY(outside_block("VACUUM", context));
    if (options.only_database_stats) return tag;  // there are no statistics about frozen rows
    std::vector<RelationPtr> tables;
    for (const ast::VacuumRelation& named : statement.relations) {
        if (is_system_table(named.relation, context)) {
            if (!named.columns.empty())
                return not_supported("ANALYZE of columns of a system table");
            if (!owns_database(context) &&
                !authority_of(context).acts_as(context.current_role(), kMaintainRole))
                skip_unowned(named.relation.name, statement.is_vacuum ? "vacuum" : "analyze",
                             context);
            continue;
        }
        RelationPtr table = TRY(find_relation(named.relation, context));
        if (!table->has_rows()) {
            skip_non_table(table->name, statement, context);
            continue;
        }
        if (options.analyze && may_vacuum(*table, context)) context.note_scanned(table);
        for (const ast::Identifier& column : named.columns) {
            stop_point();
            if (std::ranges::count(named.columns, column.name, &ast::Identifier::name) > 1)
                return error(SqlState::kDuplicateColumn,
                             "column \"{}\" of relation \"{}\" appears more than once", column.name,
                             table->name);
            TRY(get_column(*table, column.name));
        }
        tables.push_back(table);
        if (table->partition_key && named.only && statement.is_vacuum)
            context.notice(Severity::kWarning,
                           "VACUUM ONLY of partitioned table \"{}\" has no effect", table->name);
        if (!named.only)
            for (const RelationPtr& child : descendants_of(table->oid, context.catalog()))
                if (child->has_rows() && !is_of_another_session(*child, context))
                    tables.push_back(child);
    }
    if (statement.relations.empty()) {
        for (const auto& [oid, relation] : context.catalog().relations()) {
            if (relation->has_rows()) tables.push_back(relation);
        }
    }
    if (statement.is_vacuum && options.index_cleanup)
        TRY(vacuum_indexes(tables, !statement.relations.empty() && !options.skip_locked, context));
    tables = TRY(update_table_statistics(tables, statement, options, context));
    if (statement.is_vacuum && (statement.relations.empty() || !tables.empty())) {
        if (TRY(drop_abandoned_copies(context.catalog(), JobTable(context.storage().transactions()),
                                      context.store(), context.transaction())))
            TRY(context.catalog_changed());
        const bool is_whole_store =
            statement.relations.empty() && options.index_cleanup && options.process_toast;
        TRY(collect_garbage(is_whole_store ? std::vector<RelationPtr>() : tables, options,
                            context));
    }
    return tag;
}

Result<std::string> execute_checkpoint(const ast::CheckpointStatement&, StatementContext& context) {
    const AccessChecker authority = authority_of(context);
    const Oid role = context.current_role();
    if (!authority.is_superuser(role) && !authority.acts_as(role, kCheckpointRole))
        return Error(SqlState::kInsufficientPrivilege,
                     "permission denied to execute CHECKPOINT command")
            .detail(only_for_role("pg_checkpoint", "execute this command"));
    // A commit can be acknowledged before this node's replica has applied it.
    TransactionManager& transactions = context.storage().transactions();
    if (CommitGroups* groups = transactions.rows().groups()) {
        std::set<GroupId> owners;
        for (const GroupRoutes::Piece& piece : groups->routes().pieces(data_keys()))
            owners.insert(piece.group);
        for (const GroupId group : owners)
            if (groups->rows().is_member(group))
                groups->rows().catch_up(group, transactions.visible(), context.cancel_token());
    }
    Status status;
    run_blocking(nullptr, [&](std::atomic<bool>&) { status = context.storage().checkpoint(); });
    TRY(std::move(status));
    return std::string("CHECKPOINT");
}

}  // namespace aerolith
