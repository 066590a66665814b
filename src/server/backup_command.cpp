#include <unistd.h>

#include <future>

#include "functions/text/text_functions.h"
#include "server/client_options.h"
#include "server/commands.h"
#include "server/report.h"

namespace aerolith {
namespace {

constexpr const char* kBackupFooter =
    R"(The node does the work: paths are of its machine, and credentials for S3 in its environment.

Examples:
  aerolith backup file:///srv/backups --keep 14       only what has changed is written
  aerolith backup s3://bucket/db --passphrase-file /etc/aerolith/passphrase
  aerolith backup file:///srv/backups --list
  aerolith restore file:///srv/backups --port 6000    at a node on a new data directory)";

struct BackupRequest {
    NodeClientOptions client;
    std::string repository, passphrase_file, key_file, backup, until;
    std::vector<std::string> databases;
    bool is_full = false, lists = false, verifies = false, restores = false;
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

/// On a terminal, until the work is done.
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
        fmt::print("{}{}: {} entries in {:.1f} MB, {:.1f} MB of them its own; until {}\n",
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
    command->add_option("repository", request->repository, "file:///path or s3://bucket/prefix")
        ->required();
    command->add_option("--passphrase-file", request->passphrase_file,
                        "File at the node whose first line encrypts the backups");
    command->add_option(
        "--key-file", request->key_file,
        "File at the node with the Ed25519 key that signs them; to read, the public one");
    command
        ->add_option("--only-database", request->databases,
                     "These and the roles, not the whole cluster")
        ->delimiter(',')
        ->allow_extra_args(false);
    command->add_option("--backup", request->backup, "Which one is read (default: the newest)");
    command->add_option("--until", request->until,
                        "The moment that is restored or verified, such as '2026-12-27 03:15:00+01' "
                        "(default: the last that the archive has)");
    add_client_options(*command, request->client);
    command->callback([request, &exit_code] {
        Status done = run_backup_request(*request);
        if (done.ok()) return;
        report_failure(done.error());
        exit_code = 1;
    });
    return command;
}

}  // namespace

void add_backup_commands(CLI::App& app, int& exit_code) {
    auto request = std::make_shared<BackupRequest>();
    CLI::App* backup = add_repository_command(
        app, "backup", "Take a backup of a running cluster, or list or verify some", request,
        exit_code);
    backup->add_flag("--full", request->is_full, "Build on no earlier backup");
    backup->add_option("--keep", request->kept, "Afterwards remove all but so many")
        ->check(CLI::PositiveNumber);
    auto* list = backup->add_flag("--list", request->lists, "Take none: show those that are there");
    backup->add_flag("--verify", request->verifies, "Take none: read one and check all of it")
        ->excludes(list)
        ->excludes("--only-database");
    list->excludes("--only-database");
    add_repository_command(app, "restore", "Restore a backup into a new node or cluster",
                           std::make_shared<BackupRequest>(BackupRequest{.restores = true}),
                           exit_code);
}

}  // namespace aerolith
