#include <CLI/CLI.hpp>
#include <filesystem>

#include "cluster/cluster_version.h"
#include "runtime/failpoint.h"
#include "runtime/timeout_scale.h"
#include "server/commands.h"
#include "server/report.h"
#include "server/server.h"

namespace aerolith {

namespace {

constexpr const char* kFooter =
    R"(Who may connect is said in pg_hba.conf in the data directory (read again on SIGHUP). At first:
  the user who owns the data directory, through the Unix socket, without a password (as role postgres or as
  the role of his own name); everybody else on this machine through TCP with a password (SCRAM-SHA-256).

Examples:
  aerolith start
  aerolith start --data-dir /srv/db --port 6000 --cache-size 4GB
  aerolith start --listen 192.168.1.5,127.0.0.1 --certificate server.crt --key server.key

SIGTERM or Ctrl-C stops cleanly; kill -9 loses nothing that was acknowledged.)";

std::string default_data_directory() {
    // NOLINTNEXTLINE(concurrency-mt-unsafe): the server never modifies its environment
    const char* home = std::getenv("HOME");
    return std::string(home ? home : ".") + "/.aerolith";
}

std::string absolute(const std::string& path) {
    return path.empty() ? path : std::filesystem::absolute(path).lexically_normal().string();
}

void add_network_options(CLI::App& command, ServerOptions& options) {
    command.add_option("--port", options.port, "TCP port, and the number in the socket's name")
        ->check(CLI::Range(1, 65535))
        ->capture_default_str();
    command
        .add_option("--listen", options.listen,
                    "IP addresses to listen on, separated by commas; * for all")
        ->capture_default_str();
    command.add_option(
        "--socket-dir", options.socket_directory,
        "Directory of the Unix socket (default: the data directory, /tmp if its path is too long)");
    command
        .add_option("--http-port", options.http_port,
                    fmt::format("Port of the console, /metrics, /health and /ready; 0: none "
                                "(default: {}, if it is free)",
                                kDefaultHttpPort))
        ->envname("AEROLITH_HTTP_PORT")
        ->check(CLI::Range(0, 65535));
    command
        .add_option("--http-listen", options.http_listen,
                    "IP address of the HTTP port, which has no TLS")
        ->capture_default_str();
    command.add_flag("--no-console", options.no_console,
                     "Serve only /metrics, /health and /ready on the HTTP port");
    auto* certificate = command.add_option(
        "--certificate", options.certificate_file,
        "Certificate in PEM form: turns TLS on (`aerolith cert` makes one); read again on SIGHUP");
    auto* key = command.add_option("--key", options.key_file, "Its private key in PEM form");
    certificate->needs(key)->check(CLI::ExistingFile);
    key->needs(certificate)->check(CLI::ExistingFile);
    command
        .add_option("--client-ca", options.client_authority_file,
                    "Authorities in PEM form whose certificates clients may show: for `cert` and "
                    "`clientcert` in pg_hba.conf")
        ->needs(certificate)
        ->check(CLI::ExistingFile);
}

void add_resource_options(CLI::App& command, ServerOptions& options) {
    command.add_option("--max-connections", options.max_connections, "Sessions at the same time")
        ->check(CLI::Range(1, 100000))
        ->capture_default_str();
    command
        .add_option("--io-threads", options.io_threads,
                    "Threads for connections (default: one per core)")
        ->check(CLI::Range(1, 256));
    command
        .add_option(
            "--cache-size", options.cache_bytes,
            "Memory for cached data, for example 512MB (default: a quarter of the memory limit)")
        ->transform(CLI::AsSizeValue(false));
    command
        .add_option("--memory-limit", options.memory_bytes,
                    "Memory of the whole server, for example 4GB; the statement that has most is "
                    "ended when it is reached (default: four fifths of the machine's, or of what "
                    "its control group has)")
        ->transform(CLI::AsSizeValue(false));
    command
        .add_option(
            "--write-memory", options.write_memory_bytes,
            "Memory for the uncommitted writes of one transaction, for example 64MB; larger "
            "transactions spill to disk (default: a sixteenth of the memory limit, at most 256MB)")
        ->transform(CLI::AsSizeValue(false))
        ->check(CLI::Range(std::uint64_t{8} << 10, std::uint64_t{1} << 30));
    command
        .add_option("--segment-memory", options.segment_bytes,
                    "Memory for the column segments of tables that are scanned, for example 2GB; "
                    "0: none (default: a quarter of the memory limit)")
        ->transform(CLI::AsSizeValue(false));
    command
        .add_option("--segment-disk", options.segment_disk_bytes,
                    "Room in the data directory for the column segments beyond that; 0: none "
                    "(default: four times their memory, at most a tenth of what is free)")
        ->transform(CLI::AsSizeValue(false));
    command
        .add_option("--work-mem", options.work_mem_bytes,
                    "Memory of one sort or hash before it spills, for example 16MB (default: 4MB)")
        ->transform(CLI::AsSizeValue(false));
    command
        .add_option("--shard-size", options.shard_bytes,
                    "In a cluster, shards are split when they grow beyond it; 0: never "
                    "(default: 512MB)")
        ->transform(CLI::AsSizeValue(false));
    command
        .add_option("--shard-writes", options.shard_writes,
                    "In a cluster, shards are split when more rows and index entries per second "
                    "are written to them; 0: never (default: 0)")
        ->check(CLI::NonNegativeNumber);
    command
        .add_option("--digest-interval", options.digest_seconds,
                    "Seconds between digests of all rows, in which the nodes of a cluster compare "
                    "what they have; 0: never by itself (default: 300)")
        ->check(CLI::Range(0, 365 * 24 * 3600));
    command
        .add_option("--scrub-interval", options.scrub_seconds,
                    "Seconds between scrubs, in which a node looks whether its disk still has what "
                    "was stored; 0: never by itself (default: 604800, a week)")
        ->check(CLI::Range(0, 365 * 24 * 3600));
    // For tests; not in the help.
    command.add_flag("--failpoints")->group("");
    command.add_option("--timeout-scale", failure_timeout_scale)
        ->envname("AEROLITH_TIMEOUT_SCALE")
        ->check(CLI::Range(1, 1000))
        ->group("");
    command.add_flag("--tiny-storage", options.tiny_storage)->group("");
    command.add_flag_callback("--simulate-next-release", simulate_next_release)->group("");
    command.add_flag("--no-history", options.no_history)->group("");
    command.add_flag("--tiny-segments", options.tiny_segments)->group("");
    command.add_option("--commit-record-size", options.commit_record_bytes)->group("");
}

}  // namespace

void add_start_command(CLI::App& app, int& exit_code) {
    auto options = std::make_shared<ServerOptions>();
    options->data_directory = default_data_directory();
    CLI::App* command = app.add_subcommand("start", "Run the server in the foreground");
    command->footer(kFooter);
    command
        ->add_option("--data-dir", options->data_directory,
                     "Where the data lives; made on the first start")
        ->capture_default_str();
    add_network_options(*command, *options);
    add_resource_options(*command, *options);
    command
        ->add_option("-c,--set", options->settings,
                     "A setting as name=value, whatever postgresql.conf says; may be repeated")
        ->envname("AEROLITH_SET")
        ->allow_extra_args(false)
        ->check([](const std::string& setting) {
            return setting.find('=') == setting.npos ? "write it as name=value" : "";
        });
    command
        ->add_option("--log-level", options->log_level,
                     "Of what the server says of itself: debug, info, warning or error")
        ->check(CLI::IsMember({"debug", "info", "warning", "error"}))
        ->capture_default_str();
    command->callback([command, options, &exit_code] {
        options->data_directory = absolute(options->data_directory);
        options->socket_directory = absolute(options->socket_directory);
        if (command->count("--failpoints") > 0)
            set_failpoint_directory(options->data_directory + "/failpoints");
        Status ran = run_server(*options);
        if (ran.ok()) return;
        report_failure(ran.error());
        exit_code = 1;
    });
}

}  // namespace aerolith
