#include <fmt/ranges.h>

#include "backup/backup.h"
#include "backup/cold_store.h"
#include "backup/incomplete_rows.h"
#include "backup/point_catalog.h"
#include "ddl/access/authorize.h"
#include "ddl/access/disclose.h"
#include "ddl/names.h"
#include "ddl/sharding/operator_statement.h"
#include "ddl/sharding/storage_id.h"
#include "ddl/tables/storage_clauses.h"
#include "features/backups/repository_jobs.h"
#include "features/backups/restore_database.h"
#include "features/support/past_tables/past_tables.h"
#include "parser/ast/backup.h"
#include "planner/deparse/catalog_names.h"
#include "session/routines/routine_calls.h"
#include "session/run/statement_runner.h"
#include "session/state/session_context.h"
#include "session/state/session_transaction.h"
#include "session/state/statement_support.h"
#include "session/statements/session_statements.h"
#include "session/system_time.h"
#include "types/boolean/boolean.h"
#include "types/datetime/epoch.h"
#include "types/text/encoding.h"

namespace aerolith {
namespace {

/// Implements RESTORE TABLE. Reads tables from a backup into a scratch transaction that never commits, and recreates
/// them from there.
class StagedTables {
  public:
    explicit StagedTables(SessionContext& session);

    /// Reads the tables `names` from the backup, as of `point`. Blocks the calling thread, and the session must wait
    /// meanwhile. Fails with 42P01 if a table is not in the backup.
    Status read(ast::List<ast::TableAs> names, BackupRun& run, const RestorePoint& point);
    /// Recreates, in the session's transaction, the tables that read() has read from the backup. See recreate_tables().
    Status revive(SessionTransaction& transaction, UtilityRunner& utilities);

  private:
    Status find(const ast::TableAs& asked);

    SessionContext& session_;
    const std::unique_ptr<SessionSlot> slot_;
    const std::unique_ptr<Transaction> transaction_;
    PastTables past_;
    PastContents contents_;
    // Maps each storage id in the backup to the one under which `transaction_` holds its rows.
    std::map<IndexId, IndexId> storages_;
};

StagedTables::StagedTables(SessionContext& session)
    : session_(session),
      slot_(session.storage().transactions().attach_session(0, &session.cancel_token())),
      transaction_(session.storage().transactions().begin(*slot_)) {}

Status StagedTables::find(const ast::TableAs& asked) {
    for (const std::string& name : schemas_to_search(asked.name, session_)) {
        const SchemaDescriptor* schema = past_.catalog->find_schema(name);
        if (const RelationPtr table =
                schema ? past_.catalog->find_relation(schema->oid, asked.name.name) : nullptr)
            return past_.add(table, asked, [](const RelationDescriptor&) { return true; });
    }
    return error(SqlState::kUndefinedTable, "table \"{}\" is not in the backup",
                 display_name(asked.name))
        .hint("Use WITH (until = ...) to choose a point in time at which the table existed.")
        .at(asked.name.location);
}

Status StagedTables::read(ast::List<ast::TableAs> names, BackupRun& run,
                          const RestorePoint& point) {
    const auto database_of = [&](const ast::TableAs& table) {
        return table.name.database.empty() ? session_.database_name()
                                           : std::string(table.name.database);
    };
    const PointCatalog catalog = TRY(PointCatalog::read(run, point));
    past_.database = TRY(catalog.find_database(database_of(names[0]))).oid;
    past_.catalog = TRY(catalog.of_database(past_.database));
    const Encoding &source = past_.catalog->encoding(), &target = session_.catalog().encoding();
    if (source.number != target.number)
        return error(SqlState::kFeatureNotSupported,
                     "cannot restore a table in encoding {} into a database in encoding {}",
                     source.name, target.name)
            .hint("Use RESTORE DATABASE, and then copy the table with pg_dump.");
    for (const ast::TableAs& asked : names) {
        if (database_of(asked) != database_of(names[0]))
            return not_supported("RESTORE TABLE from several databases", asked.name.location);
        TRY(find(asked));
    }
    TRY(check_complete(run, point, {past_.tables}));
    TRY(check_types_still_compatible(past_, session_.catalog()));
    TRY(restore_cold_objects(run, past_.tables));
    for (const RelationPtr& relation : past_.sequences()) {
        const SequenceDescriptor& sequence = *relation->sequence;
        const auto state = TRY(catalog.sequence({relation->oid, sequence.generation}));
        contents_.sequences[relation->oid] =
            state ? SequenceState{state->last_value, state->is_called}
                  : SequenceState{sequence.restart.value_or(sequence.start)};
    }
    for (const RelationPtr& table : past_.tables)
        for (const IndexId storage : {table->storage, table->overflow})
            if (storage != 0) storages_[storage] = TRY(new_storage_id(session_));
    TRY(transaction_->begin_statement());
    return stage_rows(run, point, storages_, *transaction_);
}

Status StagedTables::revive(SessionTransaction& transaction, UtilityRunner& utilities) {
    const Snapshot snapshot = transaction_->advance_command();
    contents_.scan = [&](const RelationPtr& old, const RowVisitor& each) {
        auto staged = std::make_shared<RelationDescriptor>(*old);
        staged->storage = storages_.at(old->storage);
        if (old->overflow != 0) staged->overflow = storages_.at(old->overflow);
        // Keep only the primary key: other indexes may use types that do not exist here.
        std::erase_if(staged->indexes,
                      [&](const IndexDescriptor& index) { return index.storage != old->storage; });
        for (IndexDescriptor& index : staged->indexes) index.storage = staged->storage;
        return scan_rows(staged, KeySpan::of_prefix(index_prefix(staged->storage)), snapshot,
                         *transaction_, session_.eval(), each);
    };
    return recreate_tables(past_, contents_, session_, transaction, utilities);
}

using ast::BackupVerb;

std::string command_of(BackupVerb verb) {
    constexpr const char* kCommands[] = {"BACKUP", "RESTORE", "VERIFY BACKUP", "SHOW BACKUPS"};
    return kCommands[static_cast<std::size_t>(verb)];
}

struct BackupOptions {
    /// Key files only: a statement must not contain a secret, because statements are shown and logged.
    RepositoryKeys keys;
    std::string backup;  // empty: the newest
    std::optional<Timestamp> until;
    std::string new_database_name;
    bool is_full = false, compares = false, takes_over = false, accepts_incomplete = false;
    std::size_t kept = SIZE_MAX;
};

Result<BackupOptions> read_backup_options(const ast::BackupStatement& statement,
                                          const FormatSettings& format) {
    BackupOptions options;
    const bool takes = statement.verb == BackupVerb::kBackup;
    for (const ast::Option& option : statement.options) {
        const std::string text = option_text(option);
        bool is_valid = true;
        const auto truth = [&] {
            is_valid = parse_boolean_word(text).has_value();
            return parse_boolean_word(text).value_or(false);
        };
        if (option.name == "passphrase_file" || option.name == "key_file") {
            (option.name == "key_file" ? options.keys.key_file : options.keys.passphrase_file) =
                text;
            is_valid = !text.empty();
        } else if (option.name == "until" && !takes && statement.verb != BackupVerb::kShow) {
            options.until = TRY(parse_system_time(text, format));
        } else if (option.name == "backup" && !takes) {
            options.backup = text;
            is_valid = !text.empty();
        } else if ((option.name == "full" || option.name == "compare") && takes) {
            (option.name == "full" ? options.is_full : options.compares) = truth();
        } else if (option.name == "take_over" && takes) {
            options.takes_over = truth();
        } else if (option.name == "accept_incomplete" && statement.verb == BackupVerb::kRestore) {
            options.accepts_incomplete = truth();
        } else if (option.name == "new_db_name" && statement.verb == BackupVerb::kRestore) {
            if (statement.databases.size() != 1)
                return Error(SqlState::kSyntaxError,
                             "option \"new_db_name\" requires RESTORE DATABASE with one database")
                    .at(option.location);
            constexpr std::size_t kMaxNameBytes = 63;
            options.new_database_name = text;
            is_valid = option.type == ast::Option::Type::kString && !text.empty() &&
                       text.size() <= kMaxNameBytes;
        } else if (option.name == "keep" && takes) {
            options.kept = static_cast<std::size_t>(option.integer);
            is_valid = option.type == ast::Option::Type::kInteger && option.integer > 0;
        } else {
            return error(SqlState::kSyntaxError, "unrecognized {} option \"{}\"",
                         command_of(statement.verb), option.name)
                .at(option.location);
        }
        if (!is_valid)
            return error(SqlState::kInvalidParameterValue,
                         "invalid value for option \"{}\": \"{}\"", option.name, text)
                .at(option.location);
    }
    return options;
}

/// The scheduled backup location uses the configured keys unless the statement names others.
void take_scheduled_keys(std::string_view place, const SettingFiles& settings,
                         RepositoryKeys& keys) {
    if (place != settings.value("aerolith.backup_to")) return;
    if (keys.passphrase_file.empty())
        keys.passphrase_file = settings.value("aerolith.backup_passphrase_file");
    if (keys.key_file.empty()) keys.key_file = settings.value("aerolith.backup_key_file");
}

Status check_may_run(const ast::BackupStatement& statement, SessionContext& session) {
    const std::string command = command_of(statement.verb);
    if (!authority_of(session).is_superuser(session.current_role()))
        return error(SqlState::kInsufficientPrivilege, "must be superuser to do {}", command);
    const bool stands_alone = statement.verb == BackupVerb::kBackup ||
                              (statement.verb == BackupVerb::kRestore && statement.tables.empty());
    if (stands_alone && (session.in_transaction_block() || session.call_stack().is_running()))
        return error(SqlState::kActiveSqlTransaction,
                     "{} cannot run inside a transaction block or a function", command);
    if (statement.verb == BackupVerb::kRestore) TRY(require_writable("RESTORE", session));
    return {};
}

Result<BackupScope> scope_of_backup(const ast::BackupStatement& statement,
                                    StatementContext& session) {
    BackupScope scope;
    std::set<std::string> names;
    for (const ast::Identifier& name : statement.databases) {
        const DatabaseDescriptor* database = session.catalog().find_database(name.name);
        if (!database) return undefined_database(name.name).at(name.location);
        scope.databases.insert(database->oid);
        names.insert(quoted_name(name.name));
    }
    for (const ast::TableAs& named : statement.tables) {
        if (!named.new_name.name.empty())
            return Error(SqlState::kSyntaxError,
                         "a table can be renamed with AS only in RESTORE, not in BACKUP")
                .at(named.new_name.location);
        const RelationPtr table = TRY(find_relation(named.name, session));
        if (table->kind != RelationKind::kTable || table->temporary)
            return error(SqlState::kWrongObjectType,
                         "cannot back up \"{}\": it is not a permanent table", table->name)
                .at(named.name.location);
        scope.databases = {session.database()};
        scope.tables.push_back(table->oid);
        names.insert(quoted_name(session.database_name()) + "." +
                     CatalogNames{session.catalog(), {}}.relation(table->oid));
    }
    if (!names.empty())
        scope.text = fmt::format("{} {}", scope.tables.empty() ? "DATABASE" : "TABLE",
                                 fmt::join(names, ", "));
    return scope;
}

/// Returns the result row for a backup, with the columns of backup_fields().
std::vector<Value> summary_of(const RestorePoint& point) {
    const Manifest& manifest = point.backup;
    std::int64_t entries = 0, bytes = 0, own_bytes = 0;
    for (const BackupPart& part : manifest.parts) {
        entries += static_cast<std::int64_t>(part.entries);
        for (const LayerFile& layer : part.layers) {
            bytes += static_cast<std::int64_t>(layer.bytes);
            if (layer.name.starts_with(manifest.name))
                own_bytes += static_cast<std::int64_t>(layer.bytes);
        }
    }
    const auto time = [](std::int64_t micros) {
        return Value::of<std::int64_t>({type_oid::kTimestamptz}, micros - kUnixMicrosAt2000);
    };
    return {Value::text(manifest.name),
            time(manifest.taken_at),
            Value::int8(entries),
            Value::int8(bytes),
            Value::int8(own_bytes),
            time(point.time()),
            Value::text((manifest.scope.empty() ? "CLUSTER" : manifest.scope) +
                        (is_complete_backup(manifest) ? "" : " (incomplete)"))};
}

using Summaries = std::vector<std::vector<Value>>;

/// A corrupt manifest causes a warning, so that it does not hide the other backups.
Result<Summaries> list_backups(const Repository& repository, const BackupOptions& options,
                               std::vector<std::string>& warnings) {
    const std::vector<ArchiveWindow> windows = TRY(repository.windows());
    if (!options.backup.empty())
        return Summaries{
            summary_of(roll_forward(TRY(repository.read_manifest(options.backup)), windows))};
    Summaries summaries;
    for (const std::string& name : TRY(repository.backups())) {
        if (const Result<Manifest> manifest = repository.read_manifest(name); manifest.ok())
            summaries.push_back(summary_of(roll_forward(*manifest, windows)));
        else
            warnings.push_back(manifest.error().message());
    }
    return summaries;
}

Result<RestorePoint> back_up(const ast::BackupStatement& statement, const BackupOptions& options,
                             RepositoryWork& work, SessionContext& session) {
    const BackupTask task{std::string(statement.repository),
                          options.keys,
                          TRY(scope_of_backup(statement, session)),
                          options.is_full,
                          options.kept,
                          options.compares,
                          options.takes_over};
    DurableJob job(session.storage(), std::string(task.kJob), task.place, session.job_origin(),
                   task);
    return work.back_up(task, job);
}

Result<RestorePoint> restore(const ast::BackupStatement& statement, const BackupOptions& options,
                             RepositoryWork& work, SessionContext& session) {
    RestoreTask task{std::string(statement.repository), options.keys, options.backup,
                     options.until};
    task.accepts_incomplete = options.accepts_incomplete;
    for (const ast::Identifier& database : statement.databases)
        task.databases.emplace_back(database.name);
    // A new cluster takes the roles and the OIDs of the backup; any other keeps its own.
    if (!task.databases.empty() &&
        (!options.new_database_name.empty() || TRY(has_created_objects(session.storage())))) {
        // Earlier statements of a pipeline may hold locks that the restore needs.
        if (session.transaction().has_writes()) TRY(session.next_transaction());
        return restore_databases(task, options.new_database_name, session);
    }
    DurableJob job(session.storage(), std::string(task.kJob), task.place, session.job_origin(),
                   task);
    return work.restore(task, job);
}

/// VERIFY BACKUP and RESTORE TABLE.
Result<RestorePoint> read_backup(const ast::BackupStatement& statement,
                                 const BackupOptions& options, RepositoryWork& work,
                                 SessionContext& session, SessionTransaction& transaction,
                                 UtilityRunner& utilities) {
    std::optional<StagedTables> tables;
    if (!statement.tables.empty()) tables.emplace(session);
    RestorePoint point;
    TRY(work.read(command_of(statement.verb), !tables, [&](BackupRun& run) -> Status {
        point = TRY(find_restore_point(run.repository, options.backup, options.until));
        point.accepts_incomplete = options.accepts_incomplete;
        if (!tables && !point.incomplete.empty())
            run.warnings.emplace_back("a commit group was down, so its tables can lack commits");
        return tables ? tables->read(statement.tables, run, point) : verify_backup(run, point);
    }));
    if (tables) TRY(tables->revive(transaction, utilities));
    return point;
}

Result<Summaries> carry_out(const ast::BackupStatement& statement, SessionContext& session,
                            SessionTransaction& transaction, UtilityRunner& utilities) {
    BackupOptions options = TRY(read_backup_options(statement, session.format()));
    take_scheduled_keys(statement.repository, *session.parts().setting_files, options.keys);
    if (uses_server_files(statement.repository, options.keys))
        TRY(check_host_command(command_of(statement.verb), session));
    RepositoryWork work(session, std::string(statement.repository), options.keys);
    Summaries summaries;
    std::vector<std::string> warnings;
    if (statement.verb == BackupVerb::kShow)
        TRY(work.look([&](const Repository& repository) -> Status {
            summaries = TRY(list_backups(repository, options, warnings));
            return {};
        }));
    else if (statement.verb == BackupVerb::kBackup)
        summaries = {summary_of(TRY(back_up(statement, options, work, session)))};
    else if (statement.verb == BackupVerb::kRestore && statement.tables.empty())
        summaries = {summary_of(TRY(restore(statement, options, work, session)))};
    else
        summaries = {summary_of(
            TRY(read_backup(statement, options, work, session, transaction, utilities)))};
    work.send_warnings();
    for (std::string& warning : warnings) session.notice(Severity::kWarning, std::move(warning));
    return summaries;
}

}  // namespace

std::vector<ResultField> backup_fields(const ast::Statement&) {
    return {{"backup", {type_oid::kText}},    {"taken_at", {type_oid::kTimestamptz}},
            {"entries", {type_oid::kInt8}},   {"bytes", {type_oid::kInt8}},
            {"own_bytes", {type_oid::kInt8}}, {"until", {type_oid::kTimestamptz}},
            {"scope", {type_oid::kText}}};
}

Result<std::string> execute_backup(const ast::Statement& syntax, SessionContext& session,
                                   SessionTransaction& transaction, UtilityRunner& utilities,
                                   Client& client) {
    const auto& statement = syntax.as<ast::BackupStatement>();
    TRY(check_may_run(statement, session));
    TRY(disclose({ValueExit::kCopy}, session));
    const Summaries summaries = TRY(carry_out(statement, session, transaction, utilities));
    const std::vector<ResultField> fields = backup_fields(syntax);
    session.eval().return_home();
    TRY(client.describe_rows(fields, {}));
    for (const std::vector<Value>& summary : summaries) TRY(send_row(summary, client));
    return command_of(statement.verb);
}

}  // namespace aerolith
