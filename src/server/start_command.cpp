#include <CLI/CLI.hpp>
#include <filesystem>

#include "api/api_options.h"
#include "cluster/membership/cluster_version.h"
#include "runtime/failpoint.h"
#include "runtime/timeout_scale.h"
#include "server/commands.h"
#include "server/local_server.h"
#include "server/report.h"
#include "server/server.h"
#include "txn/protocol/group_layout.h"

namespace aerolith {

namespace {

constexpr const char* kFooter =
    R"(The first start creates the superuser postgres. Its password comes from --password-file or from
AEROLITH_PASSWORD, or else is generated and stored in initial-password in the data directory.
The system user who owns that directory needs no password on the Unix socket. Other clients connect
over TCP with a password, as pg_hba.conf in the data directory specifies (reloaded on SIGHUP).

Examples:
  aerolith start
  aerolith start -D /srv/db -p 6000 --cache-size 4GB
  aerolith start --listen 192.168.1.5,127.0.0.1 --certificate server.crt --key server.key

SIGTERM and `aerolith stop` let open transactions end before a clean shutdown. Ctrl-C rolls them
back. Even kill -9 loses no acknowledged commit.)";

/// Lists the options that are added from now on under this heading of the help.
void begin_group(CLI::App& command, const char* heading) {
    command.option_defaults()->group(heading);
}

std::string absolute(const std::string& path) {
    return path.empty() ? path : std::filesystem::absolute(path).lexically_normal().string();
}

CLI::Option* add_number(CLI::App& command, const char* name, int& value, int min, int max,
                        const char* help) {
    return command.add_option(name, value, help)->check(CLI::Range(min, max));
}

void add_network_options(CLI::App& command, ServerOptions& options) {
    begin_group(command, "Network");
    add_number(command, "-p,--port", options.port, 1, 65535,
               "TCP port for clients; also part of the Unix socket's name")
        ->capture_default_str();
    command
        .add_option("--listen", options.listen,
                    "IP addresses to listen on, separated by commas; * for all")
        ->capture_default_str();
    command.add_option("--socket-dir", options.socket_directory,
                       "Directory of the Unix socket (default: the data directory, or /tmp if that "
                       "path is too long)");
    command
        .add_option("--http-port", options.http_port,
                    fmt::format("HTTP port for the web console, /metrics, /health and /ready; 0 "
                                "disables HTTP (default: {}, if it is free)",
                                kDefaultHttpPort))
        ->envname("AEROLITH_HTTP_PORT")
        ->check(CLI::Range(0, 65535));
    command
        .add_option("--http-listen", options.http_listen,
                    "IP address to listen on for HTTP, which is served without TLS")
        ->capture_default_str();
    command.add_flag("--no-console", options.no_console,
                     "Serve only /metrics, /health and /ready on the HTTP port");
    begin_group(command, "TLS");
    auto* certificate = command.add_option("--certificate", options.certificate_file,
                                           "Server certificate in PEM format; enables TLS and is "
                                           "reloaded on SIGHUP (create one with `aerolith cert`)");
    auto* key = command.add_option("--key", options.key_file,
                                   "Private key of the server certificate in PEM format");
    certificate->needs(key)->check(CLI::ExistingFile);
    key->needs(certificate)->check(CLI::ExistingFile);
    command
        .add_option("--client-ca", options.client_authority_file,
                    "CA certificates in PEM format for verifying client certificates (`cert` and "
                    "`clientcert` in pg_hba.conf)")
        ->needs(certificate)
        ->check(CLI::ExistingFile);
}

void add_resource_options(CLI::App& command, ServerOptions& options) {
    const auto add_size = [&](const char* name, auto& bytes, const char* help) {
        return command.add_option(name, bytes, help)->transform(CLI::AsSizeValue(false));
    };
    begin_group(command, "Memory and threads");
    add_number(command, "--max-connections", options.max_connections, 1, 100000,
               "Maximum number of concurrent client connections")
        ->capture_default_str();
    add_number(command, "--io-threads", options.io_threads, 1, 256,
               "Number of threads that serve client connections (default: one per core)");
    add_size("--cache-size", options.cache_bytes,
             "Size of the block cache, for example 512MB (default: a quarter of the memory limit)");
    add_size("--memory-limit", options.memory_bytes,
             "Memory limit of the server, for example 4GB; when it is reached, the "
             "statement that uses the most memory is canceled (default: 80% of the "
             "machine's memory or cgroup limit)");
    add_size("--write-memory", options.write_memory_bytes,
             "Memory for the uncommitted writes of one transaction, for example 64MB; larger "
             "transactions spill to disk (default: a sixteenth of the memory limit, at most 256MB)")
        ->check(CLI::Range(std::uint64_t{8} << 10, std::uint64_t{1} << 30));
    add_size("--segment-memory", options.segment_bytes,
             "Memory for the columnar segments that speed up table scans, for example 2GB; "
             "0 disables them (default: a quarter of the memory limit)");
    add_size("--segment-disk", options.segment_disk_bytes,
             "Disk space in the data directory for columnar segments; 0 keeps them in memory "
             "only, until the next restart (default: a tenth of the free space)");
    add_size("--work-mem", options.work_mem_bytes,
             "Memory for one sort or hash operation before it spills to disk, for example "
             "16MB (default: 4MB)");
    begin_group(command, "Cluster and background work");
    add_size("--shard-size", options.shard_bytes,
             "Size above which a shard is split in a cluster; 0 disables splitting by size "
             "(default: 512MB)");
    command
        .add_option("--shard-writes", options.shard_writes,
                    "Rows and index entries written per second above which a shard is split in a "
                    "cluster; 0 disables splitting by load (default: 5000)")
        ->check(CLI::NonNegativeNumber);
    add_number(command, "--digest-interval", options.digest_seconds, 0, 365 * 24 * 3600,
               "Seconds between consistency checks, in which the nodes of a cluster compare "
               "digests of all rows; 0 disables automatic checks (default: 300)");
    add_number(command, "--scrub-interval", options.scrub_seconds, 0, 365 * 24 * 3600,
               "Seconds between scrubs, which check a node's stored data for corruption; 0 "
               "disables automatic scrubs (default: 604800, one week)");
    command
        .add_option(
            "--commit-groups", configured_commit_groups,
            "Minimum number of commit groups, which commit rows in parallel. The cluster keeps the "
            "highest value that any of its leaders has had (default: 1)")
        ->envname("AEROLITH_COMMIT_GROUPS")
        ->check(CLI::Range(1, 16384));
    command
        .add_option(
            "--raft-threads", configured_raft_threads,
            "Number of threads among which a node divides its Raft groups (default: half of "
            "the cores, at most 32)")
        ->envname("AEROLITH_RAFT_THREADS")
        ->check(CLI::Range(1, 256));
    // Test-only options, hidden from the help.
    command.add_flag("--failpoints")->group("");
    command.add_option("--timeout-scale", failure_timeout_scale)
        ->envname("AEROLITH_TIMEOUT_SCALE")
        ->check(CLI::Range(1, 1000))
        ->group("");
    command.add_flag("--scatter-keys", scatters_keys)->envname("AEROLITH_SCATTER_KEYS")->group("");
    command.add_flag("--quiet-defaults", options.quiet_defaults)
        ->envname("AEROLITH_QUIET_DEFAULTS")
        ->group("");
    command.add_flag("--tiny-storage", options.tiny_storage)->group("");
    command.add_flag_callback("--simulate-next-release", simulate_next_release)->group("");
    command.add_flag("--no-history", options.no_history)->group("");
    command.add_flag("--tiny-segments", options.tiny_segments)->group("");
}

/// Adds the --api-* options to `aerolith start`. `options` must outlive the command.
void add_api_options(CLI::App& command, api::ApiOptions& options) {
    begin_group(command, "HTTP API");
    CLI::Option* port =
        add_number(command, "--api-port", options.port, 1, 65535,
                   "TCP port of the document, REST and GraphQL API, which is disabled "
                   "without this option; uses TLS with --certificate");
    const auto add = [&](const char* name, auto& value, const char* help) {
        return command.add_option(name, value, help)->needs(port);
    };
    const auto add_list = [&](const char* name, std::vector<std::string>& values,
                              const char* help) {
        return add(name, values, help)->delimiter(',')->allow_extra_args(false);
    };
    const auto add_limit = [&](const char* name, int& value, const char* help) {
        add(name, value, help)->check(CLI::Range(1, 1000000))->capture_default_str();
    };
    options.schemas = {"public"};
    add_list(
        "--api-schemas", options.schemas,
        "Schemas that the API exposes, separated by commas; requests use the first unless they "
        "name another (default: public)");
    add("--api-grpc-port", options.grpc_port,
        "TCP port of the gRPC service, which is disabled without this option")
        ->check(CLI::Range(1, 65535));
    add("--api-database", options.database, "Database that the API serves")->capture_default_str();
    add_list("--api-listen", options.listen,
             "IP addresses of the API, separated by commas; * for all (default: 127.0.0.1)");
    add("--api-anonymous-role", options.anonymous_role,
        "Role for API requests without credentials (default: they are rejected)");
    add_list("--api-cors-origins", options.origins,
             "Origins of the web pages that may call the API, such as https://app.example.com, "
             "separated by commas; * for all");
    add_list(
        "--api-hosts", options.hosts,
        "DNS names under which the API is reached without TLS, separated by commas; * for all");
    add_limit("--api-max-connections", options.max_connections,
              "Maximum number of HTTP and WebSocket connections to the API");
    add_limit(
        "--api-max-sessions", options.max_sessions,
        "Maximum number of database sessions for API requests; one role can use half of them");
    add_limit("--api-timeout", options.timeout_seconds,
              "Seconds that the API waits for a stalled client or a free session");

    begin_group(command, "JSON Web Tokens for the HTTP API");
    api::JwtOptions& jwt = options.jwt;
    add("--api-jwt-secret-file", jwt.secret_file,
        "File with the shared secret of JWTs, at least 32 bytes long");
    add("--api-jwks-url", jwt.jwks_url,
        "URL of the key set that verifies JWTs: https:// or file://");
    CLI::Option* audience =
        add("--api-jwt-audience", jwt.audience, "Audience that a JWT must name");
    add("--api-oidc-issuer", jwt.issuer,
        "URL of the OpenID Connect provider whose JWTs are accepted")
        ->needs(audience);
    add("--api-jwt-role-claim", jwt.role_claim,
        "Claim of a JWT that names its role; dots select a nested claim")
        ->capture_default_str();
    add_list("--api-jwt-roles", jwt.roles, "Roles that a JWT may name, separated by commas");
    add("--api-jwt-default-role", jwt.default_role, "Role for a JWT without the role claim");
}

}  // namespace

void add_start_command(CLI::App& app, int& exit_code) {
    auto options = std::make_shared<ServerOptions>();
    options->data_directory = default_data_directory();
    CLI::App* command = app.add_subcommand("start", "Run the server in the foreground");
    command->footer(kFooter);
    command->add_option(
        "-D,--data-dir", options->data_directory,
        "Data directory; created on the first start (default: AEROLITH_DATA_DIR, or "
        "~/.aerolith)");
    command->add_option("--password-file", options->password_file,
                        "File whose first line becomes the password of the superuser postgres in a "
                        "new cluster (default: AEROLITH_PASSWORD, or a generated password)");
    command
        ->add_flag("--no-password", options->no_password,
                   "Generate no password for postgres if none is given")
        ->envname("AEROLITH_NO_PASSWORD");
    command->add_option("--master-key", options->master_key,
                        "Encrypt the data directory with the master key from file:PATH, "
                        "command:COMMAND or a pkcs11: URI; later starts remember this source");
    add_network_options(*command, *options);
    add_join_options(*command, options->join);
    add_api_options(*command, options->api);
    add_resource_options(*command, *options);
    begin_group(*command, "Options");
    command
        ->add_option("-c,--set", options->settings,
                     "Set a configuration parameter as name=value, overriding postgresql.conf; may "
                     "be repeated")
        ->envname("AEROLITH_SET")
        ->option_text("NAME=VALUE")
        ->allow_extra_args(false)
        ->check([](const std::string& setting) {
            return setting.find('=') == setting.npos ? "expected name=value" : "";
        });
    command
        ->add_option("--log-level", options->log_level,
                     "Minimum severity of the server's own log messages")
        ->check(CLI::IsMember({"debug", "info", "warning", "error"}))
        ->capture_default_str();
    command->callback([command, options, &exit_code] {
        options->data_directory = absolute(options->data_directory);
        options->socket_directory = absolute(options->socket_directory);
        if (command->count("--failpoints") > 0)
            set_failpoint_directory(options->data_directory + "/failpoints");
        exit_code = report_outcome(run_server(*options));
    });
}

}  // namespace aerolith
