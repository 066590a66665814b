#include "server/server.h"

#include <signal.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <cstddef>
#include <cstdlib>
#include <string_view>
#include <thread>

#include "api/api_server.h"
#include "common/machine.h"
#include "common/process_memory.h"
#include "parser/parser.h"
#include "runtime/clock.h"
#include "runtime/fault_report.h"
#include "server/build_info.h"
#include "server/drain.h"
#include "server/first_login.h"
#include "server/http/monitoring_server.h"
#include "server/instance_backend.h"
#include "server/log.h"
#include "server/restart.h"
#include "session/instance_parts.h"
#include "sysviews/list.h"
#include "sysviews/pg_catalog/pg_ident_file_mappings.h"
#include "txn/placement/write_load.h"
#include "wire/auth/hba_listing.h"
#include "wire/auth/ident_maps.h"
#include "wire/wire_server.h"

namespace aerolith {

namespace {

constexpr std::size_t kLongestSocketPath = 107;
constexpr std::chrono::seconds kStopLimit{10};
constexpr std::chrono::seconds kRestartLimit{1};
/// How long to wait for a quorum before listening. A client whose connection is refused can try another node instead of
/// waiting.
constexpr std::chrono::seconds kJoinWaitBeforeListening{5};

/// These are blocked in every thread, so that only the main thread receives them, with sigtimedwait().
sigset_t watched_signals() {
    sigset_t signals;
    sigemptyset(&signals);
    for (int signal : {SIGTERM, SIGINT, SIGHUP, SIGUSR1}) sigaddset(&signals, signal);
    return signals;
}

/// Checks for a pending stop signal during startup, before wait_for_stop() runs.
bool stop_requested() {
    sigset_t pending;
    sigpending(&pending);
    return restart_requested() || sigismember(&pending, SIGTERM) == 1 ||
           sigismember(&pending, SIGINT) == 1;
}

std::string choose_socket_directory(const ServerOptions& options) {
    if (!options.socket_directory.empty()) return options.socket_directory;
    std::size_t path_size =
        fmt::format("{}/.s.PGSQL.{}", options.data_directory, options.port).size();
    return path_size + sizeof(".lock") <= kLongestSocketPath ? options.data_directory : "/tmp";
}

/// Returns the owner of the data directory, who is trusted on the Unix socket. Fails unless the server runs as that
/// user.
Result<uid_t> owner_of(const std::string& directory) {
    struct stat status {};
    if (stat(directory.c_str(), &status) != 0) {
        return error(SqlState::kIoError, "could not read data directory \"{}\"", directory);
    }
    if (status.st_uid != geteuid()) {
        return error(SqlState::kInvalidAuthorizationSpecification,
                     "data directory \"{}\" belongs to another user", directory)
            .hint("Start the server as the user that owns the data directory.");
    }
    return status.st_uid;
}

std::string hba_file(const ServerOptions& options) {
    return options.data_directory + "/pg_hba.conf";
}

std::string ident_file(const ServerOptions& options) {
    return options.data_directory + "/pg_ident.conf";
}

Result<std::vector<IdentFileRow>> list_ident_file(const std::string& file) {
    const std::vector<AuthLine> lines = TRY(read_ident_file(file));
    std::vector<IdentFileRow> rows;
    for (const AuthLine& line : lines) {
        if (const Result<IdentMapping> parsed = IdentMapping::parse(line); parsed.ok())
            rows.push_back({line.number, parsed->map, parsed->system_user.word().text,
                            parsed->role.word().text});
        else
            rows.push_back({.line = line.number, .error = parsed.error().message()});
    }
    return rows;
}

WireOptions wire_options(const ServerOptions& options, uid_t owner) {
    WireOptions wire;
    wire.listen_addresses = options.listen;
    wire.port = options.port;
    wire.socket_directory = choose_socket_directory(options);
    wire.hba_file = hba_file(options);
    wire.cluster_hba_file = options.data_directory + kClusterHbaFile;
    wire.ident_file = ident_file(options);
    wire.kerberos_replay_file = options.data_directory + "/krb5.rcache";
    wire.owner_user_id = owner;
    wire.certificate_file = options.certificate_file;
    wire.key_file = options.key_file;
    wire.client_authority_file = options.client_authority_file;
    wire.max_connections = options.max_connections;
    wire.io_threads = options.io_threads;
    wire.log = write_connection_log;
    return wire;
}

std::uint64_t memory_limit(const ServerOptions& options) {
    return options.memory_bytes > 0 ? options.memory_bytes : machine_memory_bytes() / 5 * 4;
}

InstanceOptions instance_options(const ServerOptions& options,
                                 const std::atomic<Instance*>& opened) {
    InstanceOptions instance;
    instance.data_directory = options.data_directory;
    instance.port = options.port;
    instance.listen_address = options.listen;
    instance.socket_directory = choose_socket_directory(options);
    instance.max_connections = options.max_connections;
    instance.storage.block_cache_bytes =
        options.cache_bytes > 0 ? options.cache_bytes : memory_limit(options) / 4;
    instance.storage.write_memory_bytes =
        options.write_memory_bytes > 0
            ? options.write_memory_bytes
            : std::min<std::uint64_t>(memory_limit(options) / 16, 256u << 20);
    instance.storage.write_buffer_bytes =
        std::min<std::uint64_t>(instance.storage.write_buffer_bytes,
                                std::max<std::uint64_t>(memory_limit(options) / 8, 32u << 20));
    instance.storage.segment_bytes = options.segment_bytes.value_or(memory_limit(options) / 4);
    instance.storage.segment_disk_bytes = options.segment_disk_bytes;
    instance.storage.tiny_segments = options.tiny_segments;
    instance.storage.shard_bytes = options.shard_bytes;
    instance.storage.shard_writes = options.shard_writes.value_or(kDefaultShardWrites);
    instance.storage.digest_interval = std::chrono::seconds(options.digest_seconds);
    instance.storage.scrub_interval = std::chrono::seconds(options.scrub_seconds);
    instance.storage.report = write_log;
    instance.storage.restart = request_restart;
    for (const std::string& setting : options.settings) {
        const std::size_t equals = setting.find('=');
        instance.settings[setting.substr(0, equals)] = setting.substr(equals + 1);
    }
    if (options.quiet_defaults) {
        instance.settings.emplace("aerolith.monitoring_write_interval", "0");
        instance.settings.emplace("aerolith.drain_timeout", "0");
    }
    instance.shown_options = {
        {"hba_file", hba_file(options)},
        {"ident_file", ident_file(options)},
        {"unix_socket_directories", instance.socket_directory},
        {"shared_buffers", std::to_string(instance.storage.block_cache_bytes / 8192)},
        {"ssl", options.certificate_file.empty() ? "off" : "on"},
        {"ssl_cert_file", options.certificate_file},
        {"ssl_key_file", options.key_file},
        {"ssl_ca_file", options.client_authority_file}};
    instance.settings_loaded = [directory = options.data_directory](const SettingFiles& settings) {
        configure_log(settings, directory);
    };
    instance.log = write_log_message;
    instance.keep_waiting = [] { return !stop_requested(); };
    instance.reload = [] { kill(getpid(), SIGHUP); };
    instance.access_rules = [file = hba_file(options),
                             cluster_file = options.data_directory + kClusterHbaFile] {
        return list_access_rules(file, cluster_file);
    };
    instance.parse_cluster_rules = [&opened](std::string_view text, const SessionOptions* client) {
        return parse_cluster_rules(text, client, [&](std::string_view group) -> Result<bool> {
            if (!opened)
                return Error(SqlState::kCannotConnectNow, "the database system is starting up");
            const MembershipTest is_member = TRY(local_memberships(*opened, client->user));
            return is_member(group);
        });
    };
    if (options.no_history) instance.storage.history_retention = {};
    if (options.tiny_storage) {
        instance.storage.log_segment_bytes = 128 << 10;
        instance.storage.memtable_bytes = 64 << 10;
        instance.storage.write_buffer_bytes = 256 << 10;
        instance.storage.flush_after_log_bytes = 256 << 10;
    }
    return instance;
}

/// Returns nullptr if HTTP is disabled. Failing to bind the default port is only a warning.
Result<std::unique_ptr<MonitoringServer>> start_http(const ServerOptions& options,
                                                     const std::atomic<Instance*>& instance) {
    const int port = options.http_port.value_or(kDefaultHttpPort);
    if (port == 0) return std::unique_ptr<MonitoringServer>();
    auto started = MonitoringServer::start(options.http_listen, port, http_routes(instance),
                                           !options.no_console);
    if (started.ok()) {
        write_log(Severity::kLog,
                  fmt::format("serving {}/metrics, /health and /ready on {} port {}",
                              options.no_console ? "" : "console, ", options.http_listen, port));
    } else if (!options.http_port) {
        write_log(Severity::kWarning, started.error().message() + "; see --http-port");
        return std::unique_ptr<MonitoringServer>();
    }
    return started;
}

LocalServer describe_server(const ServerOptions& options, bool has_http) {
    LocalServer server{options.data_directory, options.port, choose_socket_directory(options)};
    if (has_http && !options.no_console)
        server.console_url =
            local_url(options.http_listen, options.http_port.value_or(kDefaultHttpPort), false);
    if (options.api.port != 0)
        server.api_url = local_url(options.api.listen.at(0), options.api.port,
                                   !options.certificate_file.empty());
    return server;
}

Result<std::unique_ptr<Instance>> open_node(const ServerOptions& options, const LocalServer& local,
                                            const std::string& given_password,
                                            const std::atomic<Instance*>& opened) {
    InstanceOptions instance = instance_options(options, opened);
    instance.directory_claimed = [local] {
        if (const Status published = publish_local_server(local); !published.ok())
            write_log(Severity::kWarning, published.error().message());
    };
    // An encrypted directory must not store a password in clear.
    instance.first_password =
        std::bind_front(first_password_verifier, given_password,
                        !options.no_password && options.master_key.empty(), options.data_directory);
    return Instance::open(std::move(instance), options.master_key);
}

void announce(const ServerOptions& options, const WireServer& wire, double seconds) {
    write_log(Severity::kLog, fmt::format("listening on {} port {}{}", options.listen, wire.port(),
                                          options.certificate_file.empty() ? "" : ", with TLS"));
    write_log(Severity::kLog,
              fmt::format("started in {:.2f} s{}-h {} -p {} -U postgres postgres", seconds,
                          kReadyMark, choose_socket_directory(options), options.port));
}

void reload_certificate(WireServer& wire) {
    if (const Status read = wire.reload_certificate(); read.ok())
        write_log(Severity::kLog, "reloaded the TLS certificate");
    else
        write_log(Severity::kError, "could not reload the TLS certificate, keeping the old one: " +
                                        read.error().message());
}

/// Returns the signal that ends the server.
int wait_for_stop(const ServerOptions& options, WireServer& wire, Instance& instance,
                  Drain& drain) {
    constexpr timespec kDrainPoll{0, 250'000'000};
    sigset_t signals = watched_signals();
    for (;;) {
        drain.poll();
        const int signal = sigtimedwait(&signals, nullptr, &kDrainPoll);
        if (signal < 0) continue;
        if (signal == SIGUSR1) {
            if (restart_requested()) return signal;
            continue;
        }
        if (signal != SIGHUP) {
            write_log(Severity::kLog, fmt::format("stopping: received {}",
                                                  signal == SIGINT ? "SIGINT" : "SIGTERM"));
            // Let a second signal end the process immediately. The write-ahead log makes that safe.
            sigdelset(&signals, SIGHUP);
            sigdelset(&signals, SIGUSR1);
            pthread_sigmask(SIG_UNBLOCK, &signals, nullptr);
            return signal;
        }
        if (Status read = instance.reload_settings(); !read.ok())
            write_log(Severity::kError,
                      "could not reload the configuration, keeping the old settings: " +
                          read.error().message());
        if (!options.certificate_file.empty()) reload_certificate(wire);
        Status reloaded = wire.reload();
        if (reloaded.ok()) {
            write_log(Severity::kLog, "reloaded pg_hba.conf");
        } else {
            write_log(
                Severity::kError,
                fmt::format("could not reload pg_hba.conf, keeping the old rules: {} ({})",
                            reloaded.error().message(), reloaded.error().diagnostic().context));
        }
    }
}

/// Notifies the clients but skips the clean shutdown, which could wait forever for other nodes that are also
/// restarting. All acknowledged commits are in the log.
Error restart_server(WireServer& wire, Instance& instance) {
    wire.stop_accepting();
    instance.terminate_sessions();
    (void)wire.wait_until_idle(kRestartLimit);
    return restart_process();
}

/// Notifies systemd that startup is complete, using the sd_notify(3) protocol. Does nothing if NOTIFY_SOCKET is not
/// set.
void notify_service_manager() {
    constexpr std::string_view kReady = "READY=1";
    // NOLINTNEXTLINE(concurrency-mt-unsafe): the server never modifies its environment
    const char* path = std::getenv("NOTIFY_SOCKET");
    if (!path) return;
    sockaddr_un address{AF_UNIX};
    const std::size_t size = std::string_view(path).copy(address.sun_path, sizeof address.sun_path);
    if (path[0] == '@') address.sun_path[0] = '\0';
    const int descriptor = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (descriptor < 0) return;
    sendto(descriptor, kReady.data(), kReady.size(), 0, reinterpret_cast<sockaddr*>(&address),
           static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + size));
    close(descriptor);
}

}  // namespace

Status run_server(ServerOptions options) {
    std::int64_t begin = system_clock().monotonic_nanos();
    sigset_t signals = watched_signals();
    pthread_sigmask(SIG_BLOCK, &signals, nullptr);
    // Peers close their connections during recovery too, before the first client is served.
    signal(SIGPIPE, SIG_IGN);
    umask(0077);
    start_log(options.log_level);
    write_log(Severity::kLog, fmt::format("AerolithDB " AEROLITH_VERSION " ({}), data in {}",
                                          build_description(), options.data_directory));

    const std::string given_password = TRY(read_given_password(options.password_file));
    report_faults();
    process_memory::set_limit(static_cast<std::int64_t>(memory_limit(options)));
    // Build the parser tables while the storage opens, so that the first statement is not slower than later ones.
    const std::jthread parser_tables(Parser::warm_up);
    install_system_views();
    install_ident_file_reader(std::bind_front(list_ident_file, ident_file(options)));
    std::unique_ptr<Instance> instance;
    std::atomic<Instance*> open_instance = nullptr;
    // Start HTTP first, because recovery and waiting for other nodes can take a long time.
    std::unique_ptr<MonitoringServer> http = TRY(start_http(options, open_instance));
    if (!TRY(enrol_node(options.data_directory, options.join, [] { return !stop_requested(); })))
        return {};
    const LocalServer local = describe_server(options, http != nullptr);
    Result<std::unique_ptr<Instance>> opened =
        open_node(options, local, given_password, open_instance);
    if (restart_requested()) return restart_process();
    instance = TRY(std::move(opened));
    uid_t owner = TRY(owner_of(options.data_directory));
    std::vector<std::pair<std::string, std::string>> defaults;
    if (options.work_mem_bytes > 0) {
        defaults.emplace_back("work_mem", fmt::format("{}kB", options.work_mem_bytes / 1024));
    }
    options.api.session_settings = defaults;
    InstanceBackend backend(*instance, std::move(defaults));
    const Deadline quiet = Deadline::after(kJoinWaitBeforeListening);
    bool has_joined = instance->join([&] { return !stop_requested() && !quiet.passed(); }).ok();
    std::unique_ptr<WireServer> wire =
        TRY(WireServer::start(wire_options(options, owner), backend));
    std::unique_ptr<api::ApiServer> api_server;
    if (options.api.port != 0)
        api_server = TRY(api::ApiServer::start(options.api, *instance, wire->shared()));
    Drain drain(instance->parts(), *wire);
    if (http) http->open_console(*instance, wire->shared(), options.api.session_settings);
    open_instance = instance.get();
    register_server_port(options.data_directory, options.port);
    notify_service_manager();
    if (!has_joined && !stop_requested())
        write_log(Severity::kWarning,
                  "waiting for a majority of the nodes; run `aerolith cluster status` for details");
    while (!has_joined && !stop_requested())
        has_joined = instance->join([] { return !stop_requested(); }).ok();
    double seconds = static_cast<double>(system_clock().monotonic_nanos() - begin) / 1e9;
    if (has_joined) {
        check_first_password(*instance, given_password);
        announce(options, *wire, seconds);
        print_login_instructions(*instance, local, !given_password.empty());
    }

    const int stop_signal = wait_for_stop(options, *wire, *instance, drain);
    if (restart_requested()) return restart_server(*wire, *instance);
    if (stop_signal == SIGTERM) drain.wait_for_clients(api_server.get());
    for (const auto& feature : instance->parts().features) feature->before_stop();
    if (const std::uint64_t next = instance->step_down(); next != 0)
        write_log(Severity::kLog, fmt::format("transferred leadership to node {}", next));
    wire->stop_accepting();
    if (api_server) api_server->stop_accepting();
    instance->terminate_sessions();
    if (!wire->wait_until_idle(kStopLimit) || (http && !http->stop(kStopLimit)) ||
        (api_server && !api_server->wait_until_idle(kStopLimit))) {
        // Statements are still using the storage, so it cannot be closed. All acknowledged commits are in the log.
        write_log(
            Severity::kWarning,
            fmt::format("{} connections did not end in time; exiting without a clean shutdown",
                        wire->connection_count()));
        std::_Exit(0);
    }
    http.reset();
    api_server.reset();
    wire.reset();
    (void)instance->step_down();  // the node may have won an election meanwhile
    instance.reset();
    write_log(Severity::kLog, "stopped");
    return {};
}

}  // namespace aerolith
