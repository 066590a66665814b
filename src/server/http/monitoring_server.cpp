#include "server/http/monitoring_server.h"

#include <mutex>
#include <thread>

#include "api/console/console.h"
#include "api/http/http_server.h"
#include "common/statement_boundary.h"
#include "runtime/blocking.h"
#include "security/base64.h"

namespace aerolith {
namespace {

constexpr int kMaxHttpConnections = 64;

bool is_loopback_name(std::string_view name) {
    boost::system::error_code wrong;
    const auto address = boost::asio::ip::make_address(std::string(name), wrong);
    return name == "localhost" || (!wrong && address.is_loopback());
}

/// Accepts Host values such as "localhost:9433", "127.0.0.1" and "[::1]:9433". HTTP/1.0 requests may have none.
bool names_this_machine(std::string_view host) {
    if (host.empty()) return true;
    host =
        host.starts_with('[') ? host.substr(1, host.find(']') - 1) : host.substr(0, host.find(':'));
    return is_loopback_name(host);
}

HttpLogin login_of(std::string_view authorization) {
    constexpr std::string_view kScheme = "Basic ";
    if (!authorization.starts_with(kScheme)) return {};
    const std::string text = base64_decode(authorization.substr(kScheme.size())).value_or("");
    const std::size_t colon = text.find(':');
    if (colon == text.npos) return {};
    return {text.substr(0, colon), text.substr(colon + 1)};
}

/// Runs handlers one at a time, and off the event loop because they can block.
class HandlerQueue {
  public:
    HttpResponse run(const HttpRoute& route, const HttpLogin& login, const CancelToken& cancel) {
        HttpResponse response{503, "too many requests are waiting\n"};
        // Each waiting request has a thread, which outlasts a connection that is evicted.
        if (waiting_ == kMaxHttpConnections) return response;
        ++waiting_;
        bool threw = false;
        Status done = guarded(threw, [&]() -> Status {
            Status answered;
            run_blocking(nullptr, [&](std::atomic<bool>&) {
                const std::lock_guard lock(mutex_);
                bool has_thrown = false;
                answered = guarded(has_thrown, [&]() -> Status {
                    TRY(cancel.check());
                    response = route.answer(login);
                    return {};
                });
            });
            return answered;
        });
        --waiting_;
        return done.ok() ? response : HttpResponse{500, done.error().message() + "\n"};
    }

  private:
    std::mutex mutex_;
    int waiting_ = 0;  // used on the event loop
};

class HttpPort final : public MonitoringServer {
  public:
    HttpPort(std::vector<HttpRoute> routes, bool with_console) : routes_(std::move(routes)) {
        loops_.push_back(std::make_unique<IoThread>("http", std::chrono::microseconds()));
        server_.emplace(
            api::HttpSite{.routes = {{"", std::bind_front(&HttpPort::handle, this), true}},
                          .policy = std::bind_front(&HttpPort::check_host, this),
                          // After a Basic challenge, a browser would show its own login dialog.
                          .challenge = "Bearer",
                          .max_connections = kMaxHttpConnections,
                          .timeout = std::chrono::seconds(10),
                          .keeps_alive = false,
                          .counters = counters_},
            loops_);
        if (with_console) console_.emplace(server_->site());
    }
    ~HttpPort() override {
        while (!HttpPort::stop(std::chrono::seconds(1))) continue;
        loops_.front()->stop();
    }

    void open_console(Instance& instance, const WireShared& wire,
                      std::vector<std::pair<std::string, std::string>> settings) override {
        if (console_) console_->open(instance, wire, std::move(settings), *loops_.front());
    }

    bool stop(std::chrono::milliseconds limit) override {
        if (!server_->is_stopping()) server_->stop_accepting();
        for (const Deadline deadline = Deadline::after(limit); !server_->is_idle();) {
            if (deadline.passed()) return false;
            std::this_thread::sleep_for(std::chrono::milliseconds(5));
        }
        return true;
    }

    Status listen(const std::string& address, int port) {
        is_local_ = is_loopback_name(address);
        TRY(server_->listen(address, port));
        // This address includes those of IPv4, but listen_tcp() keeps the two protocols apart.
        if (address == "::") TRY(server_->listen("*", port));
        server_->start();
        loops_.front()->start();
        return {};
    }

  private:
    /// Returns true if it has rejected the request.
    Result<bool> check_host(api::Exchange& exchange) const {
        exchange.set_header("Cache-Control", "no-store");
        if (!is_local_ || names_this_machine(exchange.request().header("host"))) return false;
        TRY(exchange.respond(403,
                             "forbidden: the Host header must be localhost or a loopback address\n",
                             "text/plain"));
        return true;
    }

    Status handle(api::Exchange& exchange) {
        const HttpResponse response = answer(exchange);
        if (response.status == 401)
            exchange.set_header("WWW-Authenticate", R"(Basic realm="AerolithDB", charset="UTF-8")");
        return exchange.respond(response.status, response.body, response.content_type);
    }

    HttpResponse answer(api::Exchange& exchange) {
        const api::Request& request = exchange.request();
        if (request.method != "GET" && request.method != "HEAD")
            return {405, "method not allowed: only GET and HEAD are supported\n"};
        const std::string_view target = request.target;
        const auto route =
            std::ranges::find(routes_, target.substr(0, target.find('?')), &HttpRoute::path);
        if (route == routes_.end()) return {404, "not found\n"};
        HttpLogin login = login_of(request.header("authorization"));
        login.client_address = exchange.client().host;
        return (route->waits ? slow_ : quick_).run(*route, login, exchange.cancel_token());
    }

    const std::vector<HttpRoute> routes_;
    bool is_local_ = true;
    HandlerQueue quick_, slow_;
    ApiCounters counters_;
    Listener::Threads loops_;
    std::optional<api::HttpServer> server_;
    std::optional<api::Console> console_;
};

}  // namespace

Result<std::unique_ptr<MonitoringServer>> MonitoringServer::start(const std::string& address,
                                                                  int port,
                                                                  std::vector<HttpRoute> routes,
                                                                  bool with_console) {
    auto server = std::make_unique<HttpPort>(std::move(routes), with_console);
    if (Status bound = server->listen(address, port); !bound.ok())
        return error(SqlState::kIoError, "could not serve HTTP: {}", bound.error().message())
            .hint("Choose another port with --http-port, or pass --http-port 0 to disable HTTP.");
    return std::unique_ptr<MonitoringServer>(std::move(server));
}

}  // namespace aerolith
