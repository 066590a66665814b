#include "backup/backup.h"
#include "common/statement_boundary.h"
#include "executor/statements/authorize.h"
#include "executor/statements/row_places.h"
#include "executor/statements/sharding.h"
#include "executor/statements/storage_clauses.h"
#include "parser/ast/backup.h"
#include "runtime/blocking.h"
#include "security/digest.h"
#include "security/hash.h"
#include "session/routines/routine_calls.h"
#include "session/statements/session_statements.h"
#include "types/boolean/boolean.h"

namespace aerolith {
namespace {

using ast::BackupVerb;

/// The class of the objects that are locked for repositories.
constexpr std::uint32_t kRepositoryLocks = 15100;

std::string command_of(BackupVerb verb) {
    constexpr const char* kCommands[] = {"BACKUP", "RESTORE", "VERIFY BACKUP", "SHOW BACKUPS"};
    return kCommands[static_cast<std::size_t>(verb)];
}

struct BackupOptions {
    /// No secret is part of a statement: statements are shown and logged.
    std::optional<std::string> passphrase_file;
    std::string backup;  // empty: the newest
    bool is_full = false;
    std::size_t kept = SIZE_MAX;
};

Result<BackupOptions> read_backup_options(const ast::BackupStatement& statement) {
    BackupOptions options;
    const bool takes = statement.verb == BackupVerb::kBackup;
    for (const ast::Option& option : statement.options) {
        const std::string text = option_text(option);
        bool is_valid = true;
        if (option.name == "passphrase_file") {
            options.passphrase_file = text;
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

/// The first line of the file.
Result<std::optional<std::string>> read_passphrase(const BackupOptions& options) {
    if (!options.passphrase_file) return std::optional<std::string>();
    std::string passphrase = TRY(system_disk().read_file(*options.passphrase_file));
    passphrase.resize(std::min(passphrase.find_first_of("\r\n"), passphrase.size()));
    if (passphrase.empty())
        return error(SqlState::kInvalidParameterValue, "the first line of \"{}\" is empty",
                     *options.passphrase_file);
    return std::optional(std::move(passphrase));
}

Status check_may_run(const ast::BackupStatement& statement, Backend& session) {
    const std::string command = command_of(statement.verb);
    if (!authority_of(session).is_superuser(session.current_role()))
        return error(SqlState::kInsufficientPrivilege, "must be superuser to do {}", command);
    if (!statement.is_of_cluster)
        return not_supported(command + " of single databases or tables")
            .hint("RESTORE CLUSTER at a new node, and take them from there with pg_dump.");
    const bool writes =
        statement.verb == BackupVerb::kBackup || statement.verb == BackupVerb::kRestore;
    if (writes && (session.in_transaction_block() || session.routines().is_running()))
        return error(SqlState::kActiveSqlTransaction,
                     "{} cannot run inside a transaction block or a function", command);
    if (statement.verb == BackupVerb::kRestore && session.transaction().read_only())
        return Error(SqlState::kReadOnlySqlTransaction,
                     "cannot execute RESTORE in a read-only transaction");
    return {};
}

/// A backup may remove what another statement reads or builds on.
Status lock_repository(const ast::BackupStatement& statement, Backend& session) {
    if (statement.verb == BackupVerb::kShow) return {};
    const std::string_view place =
        statement.repository.substr(0, statement.repository.find_last_not_of('/') + 1);
    TRY(session.transaction().lock_object(
        LockClass::kObject, kRepositoryLocks, load_little<std::uint32_t>(sha256(place).data()),
        statement.verb == BackupVerb::kBackup ? RelationLockMode::kExclusive
                                              : RelationLockMode::kShare));
    return {};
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
std::vector<Value> summary_of(const Manifest& manifest) {
    constexpr std::int64_t kUnixMicrosAt2000 = 946684800LL * 1000000;
    std::int64_t entries = 0, bytes = 0, own_bytes = 0;
    for (const BackupPart& part : manifest.parts) {
        entries += static_cast<std::int64_t>(part.entries);
        for (const LayerFile& layer : part.layers) {
            bytes += static_cast<std::int64_t>(layer.bytes);
            if (layer.name.starts_with(manifest.name))
                own_bytes += static_cast<std::int64_t>(layer.bytes);
        }
    }
    return {
        Value::text(manifest.name),
        Value::of<std::int64_t>({type_oid::kTimestamptz}, manifest.taken_at - kUnixMicrosAt2000),
        Value::int8(entries), Value::int8(bytes), Value::int8(own_bytes)};
}

using Summaries = std::vector<std::vector<Value>>;

/// One that is damaged does not hide the others.
Result<Summaries> list_backups(const Repository& repository, const BackupOptions& options,
                               std::vector<std::string>& warnings) {
    if (!options.backup.empty())
        return Summaries{summary_of(TRY(repository.read_manifest(options.backup)))};
    Summaries summaries;
    for (const std::string& name : TRY(repository.backups())) {
        if (const Result<Manifest> manifest = repository.read_manifest(name); manifest.ok())
            summaries.push_back(summary_of(*manifest));
        else
            warnings.push_back(manifest.error().message());
    }
    return summaries;
}

Result<Manifest> run_backup_job(BackupVerb verb, const BackupOptions& options, BackupRun& run,
                                Backend& session) {
    if (verb == BackupVerb::kBackup) {
        Manifest manifest = TRY(take_backup(run, options.is_full));
        if (options.kept == SIZE_MAX) return manifest;
        if (const Status expired = expire_backups(run, options.kept); !expired.ok())
            run.warnings.push_back("older backups were not removed: " + expired.error().message());
        return manifest;
    }
    Manifest manifest = TRY(run.repository.read_manifest(options.backup));
    TRY(verb == BackupVerb::kVerify ? verify_backup(run, manifest)
                                    : restore_backup(run, manifest, restore_host(session)));
    return manifest;
}

/// Off the session's fiber, which waits for it.
Result<Summaries> work_with_repository(const ast::BackupStatement& statement,
                                       const BackupOptions& options, const Crew& crew,
                                       Backend& session, std::vector<std::string>& warnings) {
    CancelToken& cancel = session.cancel_token();
    std::unique_ptr<ObjectStore> store = TRY(open_object_store(statement.repository, cancel));
    const std::optional<std::string> passphrase = TRY(read_passphrase(options));
    const Repository repository =
        TRY(Repository::open(std::move(store), passphrase, statement.verb == BackupVerb::kBackup));
    if (statement.verb == BackupVerb::kShow) return list_backups(repository, options, warnings);
    return run_as_job(command_of(statement.verb), std::string(statement.repository),
                      [&](Job& job) -> Result<Summaries> {
                          BackupRun run{repository, session.storage(), crew, cancel, job};
                          const Manifest manifest =
                              TRY(run_backup_job(statement.verb, options, run, session));
                          warnings = std::move(run.warnings);
                          return Summaries{summary_of(manifest)};
                      });
}

}  // namespace

std::vector<ResultField> backup_fields() {
    return {{"backup", {type_oid::kText}},
            {"taken_at", {type_oid::kTimestamptz}},
            {"entries", {type_oid::kInt8}},
            {"bytes", {type_oid::kInt8}},
            {"own_bytes", {type_oid::kInt8}}};
}

Result<std::string> execute_backup(const ast::Statement& syntax, std::string_view, Backend& session,
                                   Client& client) {
    const auto& statement = syntax.as<ast::BackupStatement>();
    TRY(check_may_run(statement, session));
    const BackupOptions options = TRY(read_backup_options(statement));
    TRY(lock_repository(statement, session));
    const Crew crew = Crew::for_maintenance(session.workers(), *session.make_exec_context());
    std::vector<std::string> warnings;
    Result<Summaries> done = Summaries();
    run_blocking(nullptr, [&](std::atomic<bool>&) {
        bool threw = false;
        done = guarded(threw, [&] {
            return work_with_repository(statement, options, crew, session, warnings);
        });
    });
    const Summaries summaries = TRY(std::move(done));
    for (std::string& warning : warnings) session.notice(Severity::kWarning, std::move(warning));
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
