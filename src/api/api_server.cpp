#include "api/api_server.h"

#include <sys/resource.h>

#include <thread>

#include "api/grpc/grpc_server.h"
#include "api/http/browser_policy.h"
#include "api/http/http_server.h"
#include "api/sessions/gateway.h"
#include "common/process_memory.h"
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
        256 *
        1024;  // TLS and a stack, outside the BufferCharge budgets, take less than a third of it
    const auto memory = static_cast<std::uint64_t>(process_memory::limit_bytes());
    return static_cast<int>(
        std::min({static_cast<std::uint64_t>(wanted), descriptors_for_connections(),
                  memory / kBufferBytesPerConnection}));
}

}  // namespace

struct ApiServer::Parts {
    const ApiOptions options;
    const WireShared& wire;
    Listener::Threads loops;
    std::unique_ptr<Gateway> gateway;
    std::unique_ptr<HttpServer> http;
    std::vector<std::unique_ptr<Listener>> grpc_listeners;
    std::unique_ptr<rpc::GrpcServer> grpc;

    Status start_http();
    Status start_grpc();
};

Status ApiServer::Parts::start_http() {
    http = std::make_unique<HttpServer>(
        HttpSite{
            .policy =
                [this](Exchange& exchange) { return apply_browser_policy(exchange, options); },
            .gateway = gateway.get(),
            .tls = [this] { return wire.tls(); },
            // After a Basic challenge, a browser would add the password to requests that other sites cause.
            .challenge = "Bearer",
            .max_connections = options.max_connections,
            .timeout = std::chrono::seconds(options.timeout_seconds),
            .counters = api_counters},
        loops);
    for (const std::string& address : options.listen) {
        if (Status bound = http->listen(address, options.port); !bound.ok())
            return bound.take_error().hint("Check --api-listen and --api-port.");
        wire.log(Severity::kLog, fmt::format("serving the API on {} port {}, {} TLS", address,
                                             options.port, wire.tls() ? "with" : "without"));
    }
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
        grpc_listeners.push_back(std::move(*listener));
        wire.log(Severity::kLog,
                 fmt::format("serving gRPC on {} port {}", address, options.grpc_port));
    }
    return {};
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
        executors.push_back(parts->loops
                                .emplace_back(std::make_unique<IoThread>(
                                    fmt::format("io-{}", number), wire.options.poll))
                                .get());
    parts->gateway = std::make_unique<Gateway>(parts->options, instance, wire, executors);
    TRY(parts->gateway->open());
    TRY(parts->start_http());
    if (parts->options.grpc_port != 0) TRY(parts->start_grpc());

    parts->gateway->start();
    parts->http->site().routes = make_routes();
    parts->http->start();
    for (const auto& listener : parts->grpc_listeners) listener->start();
    for (const auto& loop : parts->loops) loop->start();
    return std::unique_ptr<ApiServer>(new ApiServer(std::move(parts)));
}

ApiServer::~ApiServer() {
    stop_accepting();
    while (!wait_until_idle(std::chrono::seconds(1))) continue;
    parts_->gateway->close();
    for (const auto& loop : parts_->loops) loop->stop();
}

bool ApiServer::is_busy() const {
    return parts_->gateway->has_borrowed_sessions();
}

void ApiServer::stop_accepting() {
    if (parts_->gateway->is_stopping()) return;
    parts_->gateway->begin_shutdown();
    if (parts_->grpc) parts_->grpc->disconnect_all();
    parts_->loops.front()->post([this] {
        for (const auto& listener : parts_->grpc_listeners) listener->close();
    });
    parts_->http->stop_accepting();
}

bool ApiServer::wait_until_idle(std::chrono::milliseconds limit) {
    for (const Deadline deadline = Deadline::after(limit); !deadline.passed();) {
        if (parts_->http->is_idle()) {
            parts_->http->site().routes.clear();
            if (!parts_->gateway->has_work()) return true;
        }
        std::this_thread::sleep_for(std::chrono::milliseconds(5));
    }
    return false;
}

}  // namespace aerolith::api
