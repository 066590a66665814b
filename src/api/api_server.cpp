#include "api/api_server.h"

#include <sys/resource.h>

#include <thread>

#include "api/grpc/grpc_server.h"
#include "api/http/http_connection.h"
#include "wire/net/listener.h"
#include "wire/shared.h"

namespace aerolith::api {
namespace {

/// Raises the limit on open files as far as permitted. Returns half of it, because storage needs the rest.
std::uint64_t descriptors_for_connections() {
    rlimit limit{};
    getrlimit(RLIMIT_NOFILE, &limit);
    const rlimit raised{limit.rlim_max, limit.rlim_max};
    return (setrlimit(RLIMIT_NOFILE, &raised) == 0 ? raised : limit).rlim_cur / 2;
}

int affordable_connections(int wanted) {
    constexpr std::uint64_t kBufferBytesPerConnection =
        256 * 1024;  // outside the BufferCharge budget
    const auto memory = static_cast<std::uint64_t>(process_memory::limit_bytes());
    return static_cast<int>(
        std::min({static_cast<std::uint64_t>(wanted), descriptors_for_connections(),
                  memory / kBufferBytesPerConnection}));
}

void check_connection_timeouts(HttpThread& thread) {
    for (const auto& connection : thread.connections) connection->check_timeout();
    thread.loop.schedule_after(std::chrono::milliseconds(500),
                               [&thread] { check_connection_timeouts(thread); });
}

}  // namespace

struct ApiServer::Parts {
    const ApiOptions options;
    const WireShared& wire;
    Listener::Threads loops;
    std::unique_ptr<NodeGateway> gateway;
    std::vector<Route> routes;
    std::map<const IoThread*, HttpThread> threads;
    std::vector<std::unique_ptr<Listener>> listeners;
    std::unique_ptr<rpc::GrpcServer> grpc;

    Status listen(const std::string& address);
    Status start_grpc();
    bool admit(HttpThread& thread) const;
};

Status ApiServer::Parts::listen(const std::string& address) {
    auto listener = listen_tcp(
        loops, address, options.port,
        [this](IoThread& loop, Transport::Socket socket, PeerAddress peer) {
            HttpThread& thread = threads.at(&loop);
            ++api_counters
                  .connections;  // Counted first, so that shutdown cannot miss the connection.
            if (!admit(thread)) {
                --api_counters.connections;
                return;
            }
            std::shared_ptr<TlsContext> tls = wire.tls();
            ClientAddress client{std::move(peer.text), peer.port, tls != nullptr};
            std::make_shared<HttpConnection>(thread, std::move(socket), std::move(client))
                ->start(std::move(tls));
        });
    if (!listener.ok()) return listener.take_error().hint("Check --api-listen and --api-port.");
    listeners.push_back(std::move(*listener));
    wire.log(Severity::kLog, fmt::format("serving the API on {} port {}, {} TLS", address,
                                         options.port, wire.tls() ? "with" : "without"));
    return {};
}

Status ApiServer::Parts::start_grpc() {
    grpc = TRY(rpc::GrpcServer::start(options, wire.options, *gateway));
    const std::uint64_t limit = std::min(static_cast<std::uint64_t>(options.max_connections),
                                         descriptors_for_connections() / 4);
    for (const std::string& address : options.listen) {
        auto listener =
            listen_tcp(loops, address, options.grpc_port,
                       [this, limit](IoThread&, Transport::Socket socket, const PeerAddress& peer) {
                           grpc->adopt(socket.release(), {peer.text, peer.port}, limit);
                       });
        if (!listener.ok())
            return listener.take_error().hint("Check --api-listen and --api-grpc-port.");
        listeners.push_back(std::move(*listener));
        wire.log(Severity::kLog,
                 fmt::format("serving gRPC on {} port {}", address, options.grpc_port));
    }
    return {};
}

/// Idle and unauthenticated connections must not lock out new clients, so the oldest of them is evicted at the limit.
bool ApiServer::Parts::admit(HttpThread& thread) const {
    if (gateway->is_stopping()) return false;
    const auto max_connections = static_cast<std::size_t>(options.max_connections);
    if (api_counters.connections <= max_connections) return true;
    const auto oldest = std::ranges::find_if(thread.connections, &HttpConnection::is_evictable);
    if (oldest == thread.connections.end())
        return thread.connections.size() * loops.size() < max_connections;
    (*oldest)->abort();
    return true;
}

ApiServer::ApiServer(std::unique_ptr<Parts> parts) : parts_(std::move(parts)) {}

Result<std::unique_ptr<ApiServer>> ApiServer::start(ApiOptions options, Instance& instance,
                                                    const WireShared& wire) {
    options.max_connections = affordable_connections(options.max_connections);
    std::unique_ptr<Parts> parts(new Parts{std::move(options), wire});
    const int count = wire.options.io_threads > 0
                          ? wire.options.io_threads
                          : static_cast<int>(std::max(1u, std::thread::hardware_concurrency()));
    std::vector<FiberExecutor*> executors;
    for (int number = count; number < 2 * count; ++number)
        executors.push_back(
            parts->loops.emplace_back(std::make_unique<IoThread>(number, wire.options.poll)).get());
    parts->gateway = std::make_unique<NodeGateway>(parts->options, instance, wire, executors);
    TRY(parts->gateway->open());
    for (const std::string& address : parts->options.listen) TRY(parts->listen(address));
    if (parts->options.grpc_port != 0) TRY(parts->start_grpc());

    parts->gateway->start();
    parts->routes = make_routes(*parts->gateway);
    for (const auto& loop : parts->loops) {
        const HttpThread thread{*loop, parts->options, *parts->gateway, parts->routes, {}};
        check_connection_timeouts(parts->threads.emplace(loop.get(), thread).first->second);
    }
    for (const auto& listener : parts->listeners) listener->start();
    for (const auto& loop : parts->loops) loop->start();
    return std::unique_ptr<ApiServer>(new ApiServer(std::move(parts)));
}

ApiServer::~ApiServer() {
    stop_accepting();
    while (!wait_until_idle(std::chrono::seconds(1))) continue;
    parts_->gateway->close();
    for (const auto& loop : parts_->loops) loop->stop();
}

Gateway& ApiServer::gateway() {
    return *parts_->gateway;
}

void ApiServer::stop_accepting() {
    if (parts_->gateway->is_stopping()) return;
    parts_->gateway->begin_shutdown();
    if (parts_->grpc) parts_->grpc->disconnect_all();
    parts_->loops.front()->post([this] {
        for (const auto& listener : parts_->listeners) listener->close();
    });
    for (auto& entry : parts_->threads)
        entry.second.loop.post([&thread = entry.second] {
            for (const auto& connection : thread.connections) connection->shut_down();
        });
}

bool ApiServer::wait_until_idle(std::chrono::milliseconds limit) {
    for (const Deadline deadline = Deadline::after(limit); !deadline.passed();) {
        if (api_counters.connections == 0) {
            parts_->routes.clear();
            if (!parts_->gateway->has_work()) return true;
        }
        std::this_thread::sleep_for(std::chrono::milliseconds(5));
    }
    return false;
}

}  // namespace aerolith::api
