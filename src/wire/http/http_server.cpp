#include "wire/http/http_server.h"

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <boost/beast/http.hpp>
#include <thread>

#include "common/statement_boundary.h"
#include "security/base64.h"

namespace aerolith {
namespace {

namespace http = boost::beast::http;
using Tcp = boost::asio::ip::tcp;

constexpr std::chrono::seconds kHttpTimeout{10};
constexpr long kMaxHttpConnections = 64;

/// Accepts Host values such as "localhost:9433", "127.0.0.1" and "[::1]:9433". HTTP/1.0 requests may have none.
bool names_this_machine(std::string_view host) {
    if (host.empty()) return true;
    host =
        host.starts_with('[') ? host.substr(1, host.find(']') - 1) : host.substr(0, host.find(':'));
    boost::system::error_code wrong;
    const auto address = boost::asio::ip::make_address(std::string(host), wrong);
    return host == "localhost" || (!wrong && address.is_loopback());
}

HttpLogin login_of(std::string_view authorization) {
    constexpr std::string_view kScheme = "Basic ";
    if (!authorization.starts_with(kScheme)) return {};
    const std::string text = base64_decode(authorization.substr(kScheme.size())).value_or("");
    const std::size_t colon = text.find(':');
    if (colon == text.npos) return {};
    return {text.substr(0, colon), text.substr(colon + 1)};
}

class BeastServer final : public HttpServer {
  public:
    explicit BeastServer(std::vector<HttpRoute> routes) : routes_(std::move(routes)) {}
    ~BeastServer() override {
        loop_.stop();
        if (thread_.joinable()) thread_.join();
        waiting_routes_.stop();
        waiting_routes_.join();
    }

    boost::system::error_code listen(const std::string& address, int port) {
        boost::system::error_code failure;
        const Tcp::endpoint place(boost::asio::ip::make_address(address, failure),
                                  static_cast<std::uint16_t>(port));
        if (!failure) acceptor_.open(place.protocol(), failure);
        if (!failure) acceptor_.set_option(Tcp::acceptor::reuse_address(true), failure);
        if (!failure) acceptor_.bind(place, failure);
        if (!failure) acceptor_.listen(Tcp::acceptor::max_listen_connections, failure);
        if (failure) return failure;
        is_local_ = place.address().is_loopback();
        accept();
        thread_ = std::thread([this] { loop_.run(); });
        return failure;
    }

  private:
    struct Exchange {
        Exchange(Tcp::socket socket, std::shared_ptr<const void> place)
            : stream(std::move(socket)), place(std::move(place)) {
            boost::system::error_code disconnected;
            client_address = stream.socket().remote_endpoint(disconnected).address().to_string();
        }

        boost::beast::tcp_stream stream;
        std::shared_ptr<const void> place;
        std::string client_address;
        boost::beast::flat_buffer buffer{16 << 10};
        http::request_parser<http::empty_body> parser;
        const http::request<http::empty_body>& request = parser.get();
        http::response<http::string_body> response;
    };
    using ExchangePtr = std::shared_ptr<Exchange>;

    void accept() {
        acceptor_.async_accept([this](boost::system::error_code failure, Tcp::socket socket) {
            if (failure) {  // e.g. out of file descriptors
                pause_.expires_after(std::chrono::milliseconds(100));
                return pause_.async_wait([this](boost::system::error_code) { accept(); });
            }
            if (places_.use_count() <= kMaxHttpConnections)
                read(std::make_shared<Exchange>(std::move(socket), places_));
            accept();
        });
    }

    void read(const ExchangePtr& exchange) {
        exchange->stream.expires_after(kHttpTimeout);
        // No route takes a body, so none is parsed.
        http::async_read_header(exchange->stream, exchange->buffer, exchange->parser,
                                [this, exchange](boost::system::error_code failure, std::size_t) {
                                    if (!failure) route(exchange);
                                });
    }

    void route(const ExchangePtr& exchange) {
        const auto& request = exchange->request;
        if (is_local_ && !names_this_machine(request[http::field::host]))
            return write(
                exchange,
                {403, "forbidden: the Host header must be localhost or a loopback address\n"});
        if (request.method() != http::verb::get && request.method() != http::verb::head)
            return write(exchange, {405, "method not allowed: only GET and HEAD are supported\n"});
        const std::string_view target = request.target();
        const auto found =
            std::ranges::find(routes_, target.substr(0, target.find('?')), &HttpRoute::path);
        if (found == routes_.end()) return write(exchange, {404, "not found\n"});
        if (!found->waits) return write(exchange, answer_of(*found, *exchange));
        boost::asio::post(waiting_routes_, [this, exchange = exchange, found]() mutable {
            HttpResponse made = answer_of(*found, *exchange);
            boost::asio::post(loop_, [exchange = std::move(exchange), answer = std::move(made)] {
                write(exchange, answer);
            });
        });
    }

    static HttpResponse answer_of(const HttpRoute& route, const Exchange& exchange) {
        bool threw = false;
        Result<HttpResponse> answer = guarded(threw, [&]() -> Result<HttpResponse> {
            HttpLogin login = login_of(exchange.request[http::field::authorization]);
            login.client_address = exchange.client_address;
            return route.answer(login);
        });
        return answer.ok() ? std::move(*answer)
                           : HttpResponse{500, answer.error().message() + "\n"};
    }

    static void write(const ExchangePtr& exchange, HttpResponse answer) {
        auto& response = exchange->response;
        response.result(answer.status);
        response.keep_alive(false);
        response.set(http::field::content_type, answer.content_type);
        response.set(http::field::cache_control, "no-store");
        response.set("X-Content-Type-Options", "nosniff");
        if (answer.status == 401)
            response.set(http::field::www_authenticate,
                         R"(Basic realm="AerolithDB", charset="UTF-8")");
        response.content_length(answer.body.size());
        if (exchange->request.method() != http::verb::head)
            response.body() = std::move(answer.body);
        exchange->stream.expires_after(kHttpTimeout);
        http::async_write(exchange->stream, response,
                          [exchange](boost::system::error_code, std::size_t) {});
    }

    const std::vector<HttpRoute> routes_;
    const std::shared_ptr<const void> places_ =
        std::make_shared<char>();  // use_count() tracks the open connections
    bool is_local_ = true;
    boost::asio::io_context loop_{1};
    Tcp::acceptor acceptor_{loop_};
    boost::asio::steady_timer pause_{loop_};
    boost::asio::thread_pool waiting_routes_{1};
    std::thread thread_;
};

}  // namespace

Result<std::unique_ptr<HttpServer>> HttpServer::start(const std::string& address, int port,
                                                      std::vector<HttpRoute> routes) {
    auto server = std::make_unique<BeastServer>(std::move(routes));
    if (const boost::system::error_code failure = server->listen(address, port))
        return error(SqlState::kIoError, "could not listen for HTTP on {} port {}: {}", address,
                     port, failure.message())
            .hint("Choose another port with --http-port, or pass --http-port 0 to disable HTTP.");
    return std::unique_ptr<HttpServer>(std::move(server));
}

}  // namespace aerolith
