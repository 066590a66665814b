#include "wire/wire_server.h"

#include <signal.h>

#include <boost/algorithm/string/split.hpp>
#include <thread>

#include "common/process_memory.h"
#include "runtime/disk.h"
#include "security/secure_random.h"
#include "security/tls.h"
#include "wire/auth/hba.h"
#include "wire/net/connection.h"
#include "wire/net/listener.h"

namespace aerolith {

namespace {

/// Connections allowed in addition to max_connections, for clients that are still logging in or are about to be
/// rejected.
constexpr int kExtraLoginConnections = 200;

Result<std::shared_ptr<const HbaRules>> load_rules(const WireOptions& options) {
    const std::string &file = options.hba_file, &cluster_file = options.cluster_hba_file;
    if (!TRY(system_disk().exists(file))) {
        TRY(system_disk().replace_file(file, HbaRules::default_text()));
    }
    std::string text = TRY(system_disk().read_file(file));
    const auto rules =
        std::make_shared<HbaRules>(TRY(HbaRules::parse(text, file, AuthIncludes::kRead)));
    const std::vector<AuthLine> mappings = TRY(read_ident_file(options.ident_file));
    rules->maps = TRY(IdentMaps::parse(mappings));
    if (!cluster_file.empty() && TRY(system_disk().exists(cluster_file)))
        rules->apply(TRY(HbaRules::parse_of_cluster(TRY(system_disk().read_file(cluster_file)))));
    return std::shared_ptr<const HbaRules>(rules);
}

}  // namespace

struct WireServer::Parts {
    Parts(WireOptions options, WireBackend& backend) : shared(std::move(options), backend) {}

    WireShared shared;
    Listener::Threads threads;
    std::vector<std::unique_ptr<Listener>> listeners;

    Status bind();
    void accept(IoThread& thread, Transport::Socket socket, PeerAddress address);
    /// Calls `action` on the thread of each connection, without waiting.
    void for_each_connection(void (Connection::*action)());
};

void WireServer::Parts::for_each_connection(void (Connection::*action)()) {
    for (auto& thread : threads) {
        thread->post([&thread = *thread, action] {
            std::vector<std::shared_ptr<Connection>> all;
            for (Connection* connection : thread.connections())
                all.push_back(connection->shared_from_this());
            for (auto& connection : all) (*connection.*action)();
        });
    }
}

Status WireServer::Parts::bind() {
    WireOptions& options = shared.options;
    auto accepted = [this](IoThread& thread, Transport::Socket socket, PeerAddress address) {
        accept(thread, std::move(socket), std::move(address));
    };
    std::vector<std::string> addresses;
    boost::split(addresses, options.listen_addresses, [](char c) { return c == ',' || c == ' '; });
    for (const std::string& address : addresses) {
        if (!address.empty())
            listeners.push_back(TRY(listen_tcp(threads, address, options.port, accepted)));
    }
    if (options.port == 0 && !listeners.empty()) options.port = listeners.front()->port();
    if (!options.socket_directory.empty()) {
        const std::string socket_path =
            fmt::format("{}/.s.PGSQL.{}", options.socket_directory, options.port);
        listeners.push_back(TRY(listen_unix(threads, socket_path, accepted)));
    }
    if (listeners.empty()) {
        return Error(
            SqlState::kInvalidParameterValue,
            "could not listen for connections: no address or socket directory is configured");
    }
    return {};
}

void WireServer::Parts::accept(IoThread& thread, Transport::Socket socket, PeerAddress address) {
    int most = shared.options.max_connections + kExtraLoginConnections;
    if (shared.stopping.load()) return;
    // Clients that never finish logging in must not lock out other clients.
    // They also get at most a sixteenth of the memory, most of which is for TLS and a stack.
    constexpr std::int64_t kLoginBytes = 64 * 1024;
    const std::int64_t max_logins = std::max<std::int64_t>(
        kExtraLoginConnections, process_memory::limit_bytes() / 16 / kLoginBytes);
    const int connections = shared.connections.load();
    if ((connections >= most || connections - shared.sessions.load() >= max_logins) &&
        !Connection::evict_oldest_login(thread))
        return;
    std::make_shared<Connection>(thread, shared, std::move(socket), std::move(address))->start();
}

WireServer::WireServer() = default;

Result<std::unique_ptr<WireServer>> WireServer::start(WireOptions options, WireBackend& backend) {
    signal(SIGPIPE, SIG_IGN);
    std::unique_ptr<WireServer> server(new WireServer());
    server->parts_ = std::make_unique<Parts>(std::move(options), backend);
    Parts& parts = *server->parts_;
    WireOptions& settings = parts.shared.options;
    parts.shared.set_rules(TRY(load_rules(settings)));
    parts.shared.mock_secret = secure_random_bytes(32);
    if (!settings.certificate_file.empty()) TRY(server->reload_certificate());
    int count = settings.io_threads > 0
                    ? settings.io_threads
                    : static_cast<int>(std::max(1u, std::thread::hardware_concurrency()));
    for (int i = 0; i < count; ++i)
        parts.threads.push_back(std::make_unique<IoThread>(fmt::format("io-{}", i), settings.poll));
    TRY(parts.bind());
    for (auto& listener : parts.listeners) listener->start();
    for (auto& thread : parts.threads) thread->start();
    return server;
}

WireServer::~WireServer() {
    if (!parts_) return;
    for (auto& thread : parts_->threads) thread->stop();
    parts_->listeners.clear();
}

Status WireServer::reload_certificate() {
    const WireOptions& options = parts_->shared.options;
    parts_->shared.set_tls(TRY(TlsContext::load(options.certificate_file, options.key_file,
                                                options.client_authority_file)));
    return {};
}

Status WireServer::reload() {
    parts_->shared.set_rules(TRY(load_rules(parts_->shared.options)));
    return {};
}

void WireServer::set_draining(bool is_draining) {
    parts_->shared.draining.store(is_draining);
    if (is_draining) parts_->for_each_connection(&Connection::wake_if_idle);
}

int WireServer::client_session_count() const {
    return parts_->shared.sessions.load() - parts_->shared.replication_sessions.load();
}

void WireServer::stop_accepting() {
    parts_->shared.stopping.store(true);
    parts_->threads.front()->post([this] {
        for (auto& listener : parts_->listeners) listener->close();
    });
    parts_->for_each_connection(&Connection::abandon_unless_session);
}

bool WireServer::wait_until_idle(std::chrono::milliseconds limit) {
    Deadline deadline = Deadline::after(limit);
    while (connection_count() > 0) {
        if (deadline.passed()) return false;
        std::this_thread::sleep_for(std::chrono::milliseconds(5));
    }
    return true;
}

int WireServer::connection_count() const {
    return parts_->shared.connections.load();
}
int WireServer::port() const {
    return parts_->listeners.empty() ? 0 : parts_->listeners.front()->port();
}
const WireShared& WireServer::shared() const {
    return parts_->shared;
}

}  // namespace aerolith
