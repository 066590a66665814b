#include <unistd.h>

#include <future>

#include "functions/text/text_functions.h"
#include "server/client_options.h"
#include "server/commands.h"
#include "server/report.h"

namespace aerolith {
namespace {

constexpr const char* kBackupFooter =
    "The server does the work: paths refer to its machine, and S3 credentials come from its "
    "environment.\n"
    "Backups are incremental unless --full is given. Restore into a node with a new data "
    "directory.\n"
    "\n"
    "Examples:\n"
    "  aerolith backup file:///srv/backups --keep 14\n"
    "  aerolith backup s3://bucket/db --passphrase-file /etc/aerolith/passphrase\n"
    "  aerolith backup file:///srv/backups --list\n"
    "  aerolith restore file:///srv/backups --port 6000";

struct BackupRequest {
    NodeClientOptions client;
    std::string repository, passphrase_file, key_file, backup, until;
    std::vector<std::string> databases;
    bool is_full = false, takes_over = false, accepts_incomplete = false, lists = false,
         verifies = false, restores = false;
    int kept = 0;
};

std::string sql_text(std::string_view text) {
    std::string literal;
    quote_literal(text, literal);
    return literal;
}

std::string statement_of(const BackupRequest& request) {
    std::vector<std::string> options;
    if (!request.passphrase_file.empty())
        options.push_back("passphrase_file = " + sql_text(request.passphrase_file));
    if (!request.key_file.empty()) options.push_back("key_file = " + sql_text(request.key_file));
    if (!request.backup.empty()) options.push_back("backup = " + sql_text(request.backup));
    if (!request.until.empty()) options.push_back("until = " + sql_text(request.until));
    if (request.is_full) options.emplace_back("full");
    if (request.takes_over) options.emplace_back("take_over");
    if (request.accepts_incomplete) options.emplace_back("accept_incomplete");
    if (request.kept > 0) options.push_back(fmt::format("keep = {}", request.kept));
    std::string scope = request.databases.empty() ? "CLUSTER" : "DATABASE";
    for (const std::string& name : request.databases)
        scope += (&name == &request.databases.front() ? " " : ", ") + quoted_name(name);
    return fmt::format("{} {}{}",
                       request.restores   ? "RESTORE " + scope + " FROM"
                       : request.lists    ? "SHOW BACKUPS IN"
                       : request.verifies ? "VERIFY BACKUP IN"
                                          : "BACKUP " + scope + " TO",
                       sql_text(request.repository),
                       options.empty() ? "" : fmt::format(" WITH ({})", fmt::join(options, ", ")));
}

/// Draws a progress bar until `work` is ready, if standard error is a terminal.
void show_progress(const BackupRequest& request, const auto& work) {
    constexpr std::size_t kBarWidth = 40;
    if (!isatty(STDERR_FILENO)) return;
    Result<NodeClient> watcher = NodeClient::connect(request.client);
    while (watcher.ok() &&
           work.wait_for(std::chrono::milliseconds(250)) != std::future_status::ready) {
        const Result<NodeClient::Rows> job = watcher->query(
            "SELECT kind, done * 100 / total FROM aerolith.jobs "
            "WHERE target = $1 AND state = 'running' AND total > 0",
            {request.repository});
        if (!job.ok() || job->empty()) continue;
        const std::size_t percent = std::min(std::stoul(job->front()[1]), 100ul);
        fmt::print(stderr, "\r{} [{:<{}}] {:3} %", job->front()[0],
                   std::string(percent * kBarWidth / 100, '#'), kBarWidth, percent);
    }
    fmt::print(stderr, "\r\033[K");
}

Status run_backup_request(const BackupRequest& request) {
    NodeClient client = TRY(NodeClient::connect(request.client));
    auto work = std::async(std::launch::async, [&] { return client.query(statement_of(request)); });
    show_progress(request, work);
    const NodeClient::Rows backups = TRY(work.get());
    const auto megabytes = [](const std::string& bytes) { return std::stod(bytes) / (1 << 20); };
    for (const std::vector<std::string>& row : backups)
        fmt::print(
            "{}{}: {} entries in {:.1f} MB, {:.1f} MB of them new in this backup; covers commits "
            "until {}\n",
            request.restores   ? "restored "
            : request.verifies ? "verified "
                               : "",
            row[0], row[2], megabytes(row[3]), megabytes(row[4]), row[5]);
    return {};
}

CLI::App* add_repository_command(CLI::App& app, const char* name, const char* summary,
                                 const std::shared_ptr<BackupRequest>& request, int& exit_code) {
    CLI::App* command = app.add_subcommand(name, summary);
    command->footer(kBackupFooter);
    command
        ->add_option("repository", request->repository,
                     "Backup location: file:///path or s3://bucket/prefix")
        ->required();
    command->add_option("--passphrase-file", request->passphrase_file,
                        "File on the server whose first line is the encryption passphrase");
    command->add_option("--key-file", request->key_file,
                        "File on the server with the Ed25519 key that signs the backups; the "
                        "public key is enough to restore or verify");
    command
        ->add_option(
            "--only-database", request->databases,
            "Include only these databases (comma-separated) and the roles, not the whole cluster")
        ->delimiter(',')
        ->allow_extra_args(false);
    command->add_option("--backup", request->backup,
                        "Name of the backup to restore or verify (default: the newest)");
    command->add_option("--until", request->until,
                        "Target time for point-in-time recovery or verification, such as "
                        "'2026-12-27 03:15:00+01' (default: the end of the commit archive)");
    add_client_options(*command, request->client);
    command->callback(
        [request, &exit_code] { exit_code = report_outcome(run_backup_request(*request)); });
    return command;
}

}  // namespace

void add_backup_commands(CLI::App& app, int& exit_code) {
    auto request = std::make_shared<BackupRequest>();
    CLI::App* backup = add_repository_command(
        app, "backup", "Back up a running cluster, or list or verify its backups", request,
        exit_code);
    backup->add_flag("--full", request->is_full,
                     "Take a full backup instead of an incremental one");
    backup->add_flag("--take-over", request->takes_over,
                     "Use a location that has backups of another cluster, and let them expire");
    backup
        ->add_option("--keep", request->kept,
                     "Number of backups to keep; older ones are deleted after this backup")
        ->check(CLI::PositiveNumber);
    auto* list = backup->add_flag("--list", request->lists,
                                  "List the existing backups instead of taking one");
    backup
        ->add_flag("--verify", request->verifies,
                   "Read and check an existing backup instead of taking one")
        ->excludes(list)
        ->excludes("--only-database");
    list->excludes("--only-database");
    request = std::make_shared<BackupRequest>(BackupRequest{.restores = true});
    add_repository_command(app, "restore", "Restore a backup into a new node or cluster", request,
                           exit_code)
        ->add_flag("--accept-incomplete", request->accepts_incomplete,
                   "Restore tables that can lack commits because their commit group was down");
}

}  // namespace aerolith
