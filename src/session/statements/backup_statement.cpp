#include <fmt/ranges.h>

#include "backup/backup.h"
#include "common/statement_boundary.h"
#include "executor/statements/authorize.h"
#include "executor/statements/names.h"
#include "executor/statements/row_places.h"
#include "executor/statements/sharding.h"
#include "executor/statements/storage_clauses.h"
#include "parser/ast/backup.h"
#include "planner/deparse/catalog_names.h"
#include "runtime/blocking.h"
#include "session/revival/staged_tables.h"
#include "session/routines/routine_calls.h"
#include "session/statements/session_statements.h"
#include "session/system_time.h"
#include "types/boolean/boolean.h"
#include "types/datetime/epoch.h"

namespace aerolith {
namespace {

using ast::BackupVerb;

std::string command_of(BackupVerb verb) {
    constexpr const char* kCommands[] = {"BACKUP", "RESTORE", "VERIFY BACKUP", "SHOW BACKUPS"};
    return kCommands[static_cast<std::size_t>(verb)];
}

struct BackupOptions {
    /// No secret is part of a statement: statements are shown and logged.
    RepositoryKeys keys;
    std::string backup;  // empty: the newest
    std::optional<Timestamp> until;
    bool is_full = false;
    std::size_t kept = SIZE_MAX;
};

Result<BackupOptions> read_backup_options(const ast::BackupStatement& statement,
                                          const FormatSettings& format) {
    BackupOptions options;
    const bool takes = statement.verb == BackupVerb::kBackup;
    for (const ast::Option& option : statement.options) {
        const std::string text = option_text(option);
        bool is_valid = true;
        if (option.name == "passphrase_file" || option.name == "key_file") {
            (option.name == "key_file" ? options.keys.key_file : options.keys.passphrase_file) =
                text;
            is_valid = !text.empty();
        } else if (option.name == "until" && !takes && statement.verb != BackupVerb::kShow) {
            options.until = TRY(parse_system_time(text, format));
        } else if (option.name == "backup" && !takes) {
            options.backup = text;
            is_valid = !text.empty();
        } else if (option.name == "full" && takes) {
            options.is_full = parse_boolean_word(text).value_or(false);
            is_valid = parse_boolean_word(text).has_value();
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

Status check_may_run(const ast::BackupStatement& statement, Backend& session) {
    const std::string command = command_of(statement.verb);
    if (!authority_of(session).is_superuser(session.current_role()))
        return error(SqlState::kInsufficientPrivilege, "must be superuser to do {}", command);
    const bool stands_alone = statement.verb == BackupVerb::kBackup ||
                              (statement.verb == BackupVerb::kRestore && statement.tables.empty());
    if (stands_alone && (session.in_transaction_block() || session.routines().is_running()))
        return error(SqlState::kActiveSqlTransaction,
                     "{} cannot run inside a transaction block or a function", command);
    if (statement.verb == BackupVerb::kRestore && session.transaction().read_only())
        return Error(SqlState::kReadOnlySqlTransaction,
                     "cannot execute RESTORE in a read-only transaction");
    return {};
}

Result<BackupScope> scope_of_backup(const ast::BackupStatement& statement, Backend& session) {
    BackupScope scope;
    std::set<std::string> names;
    for (const ast::Identifier& name : statement.databases) {
        const DatabaseDescriptor* database = session.catalog().find_database(name.name);
        if (!database)
            return error(SqlState::kInvalidCatalogName, "database \"{}\" does not exist", name.name)
                .at(name.location);
        scope.databases.insert(database->oid);
        names.insert(quoted_name(name.name));
    }
    for (const ast::TableAs& named : statement.tables) {
        if (!named.new_name.name.empty())
            return Error(SqlState::kSyntaxError, "a table gets another name when it is restored")
                .at(named.new_name.location);
        const RelationPtr table = TRY(find_relation(named.name, session));
        if (table->kind != RelationKind::kTable || table->temporary)
            return error(SqlState::kWrongObjectType, "\"{}\" is not a table that lasts",
                         table->name)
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

RestoreHost restore_host(Backend& session) {
    return {// A node on its own has all rows, wherever they are meant to be.
            .check_table =
                [&session](const RelationDescriptor& table) {
                    return session.storage().cluster() ? check_nodes(table, session) : Status();
                },
            .place_table =
                [&session](const RelationDescriptor& table, const Catalog& catalog) {
                    return place_new_table(table, catalog, session);
                },
            .commit_catalog = [&node = session.parts()](Transaction& transaction) -> Status {
                node.catalogs.begin_change();
                Status committed = transaction.commit();
                node.catalogs.end_change();
                TRY(std::move(committed));
                node.clear_up_after_crash();
                return {};
            }};
}

/// What the client is told of a backup: the columns of backup_fields().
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
            Value::text(manifest.scope.empty() ? "CLUSTER" : manifest.scope)};
}

using Summaries = std::vector<std::vector<Value>>;

/// One that is damaged does not hide the others.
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

/// What the statement does off the session's fiber, which waits for it.
struct RepositoryWork {
    const ast::BackupStatement& statement;
    const BackupOptions& options;
    Backend& session;
    Crew crew;
    BackupScope scope = {};
    std::optional<StagedTables> tables = {};
    std::vector<std::string> warnings = {};

    Result<Summaries> run() {
        CancelToken& cancel = session.cancel_token();
        const Repository repository = TRY(Repository::open(
            statement.repository, options.keys, statement.verb == BackupVerb::kBackup, cancel));
        if (statement.verb == BackupVerb::kShow) return list_backups(repository, options, warnings);
        const std::int64_t percent =
            statement.verb == BackupVerb::kRestore
                ? 100
                : session.parts().setting_files->integer("aerolith.backup_busy_share");
        return run_as_job(command_of(statement.verb), std::string(statement.repository),
                          [&](Job& job) -> Result<Summaries> {
                              BackupRun run{repository, session.storage(),
                                            crew,       cancel,
                                            job,        static_cast<double>(percent) / 100};
                              const RestorePoint point = TRY(run_job(run));
                              warnings = std::move(run.warnings);
                              return Summaries{summary_of(point)};
                          });
    }

    Result<RestorePoint> run_job(BackupRun& run) {
        if (statement.verb == BackupVerb::kBackup) {
            RestorePoint taken{TRY(take_backup(run, scope, options.is_full))};
            if (options.kept != SIZE_MAX) expire_backups(run, options.kept);
            return taken;
        }
        RestorePoint point = TRY(find_restore_point(run.repository, options.backup, options.until));
        std::vector<std::string> databases;
        for (const ast::Identifier& database : statement.databases)
            databases.emplace_back(database.name);
        if (statement.verb == BackupVerb::kVerify)
            TRY(verify_backup(run, point));
        else if (tables)
            TRY(tables->read(statement.tables, run, point));
        else
            TRY(restore_backup(run, point, databases, restore_host(session)));
        return point;
    }
};

}  // namespace

std::vector<ResultField> backup_fields() {
    return {{"backup", {type_oid::kText}},    {"taken_at", {type_oid::kTimestamptz}},
            {"entries", {type_oid::kInt8}},   {"bytes", {type_oid::kInt8}},
            {"own_bytes", {type_oid::kInt8}}, {"until", {type_oid::kTimestamptz}},
            {"scope", {type_oid::kText}}};
}

Result<std::string> execute_backup(const ast::Statement& syntax, std::string_view, Backend& session,
                                   Client& client) {
    const auto& statement = syntax.as<ast::BackupStatement>();
    TRY(check_may_run(statement, session));
    const BackupOptions options = TRY(read_backup_options(statement, session.format()));
    if (statement.verb != BackupVerb::kShow)
        TRY(lock_repository(session.transaction(), statement.repository,
                            statement.verb == BackupVerb::kBackup));
    RepositoryWork work{statement, options, session,
                        Crew::for_maintenance(session.workers(), *session.make_exec_context())};
    if (statement.verb == BackupVerb::kBackup)
        work.scope = TRY(scope_of_backup(statement, session));
    else if (!statement.tables.empty())
        work.tables.emplace(session);
    Result<Summaries> done = Summaries();
    run_blocking(nullptr, [&](std::atomic<bool>&) {
        bool threw = false;
        done = guarded(threw, [&] { return work.run(); });
    });
    const Summaries summaries = TRY(std::move(done));
    if (work.tables) TRY(work.tables->revive(client));
    for (std::string& warning : work.warnings)
        session.notice(Severity::kWarning, std::move(warning));
    const std::vector<ResultField> fields = backup_fields();
    session.eval().return_home();
    TRY(client.describe_rows(fields, {}));
    for (const std::vector<Value>& summary : summaries) {
        Chunk row{{}, 1};
        for (const Value& value : summary) row.columns.push_back(Vector::constant(value));
        TRY(client.send_rows(row, {}));
    }
    return command_of(statement.verb);
}

}  // namespace aerolith
