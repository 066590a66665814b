#pragma once

#include "api/http/http_connection.h"
#include "api/http/request_parser.h"

namespace aerolith::api {

/// Implements Exchange for the next request of a connection.
class HttpExchange final : public Exchange {
  public:
    explicit HttpExchange(HttpConnection& connection)
        : connection_(connection), thread_(connection.thread()) {}

    /// Parses the request, calls its route, and queues the response. Returns whether the connection stays open.
    bool serve();

    const Request& request() const override { return request_; }
    const ClientAddress& client() const override { return connection_.client(); }
    Gateway& gateway() override { return *thread_.site.gateway; }
    Result<IdentityPtr> identity() override;
    Result<IdentityPtr> authenticate(std::string_view authorization,
                                     const SessionTarget& target) override;
    Result<SqlSession*> session() override;
    Result<std::string_view> body() override;
    Result<std::optional<std::string_view>> read_body() override;
    void set_header(std::string_view name, std::string_view value) override;
    Status respond(int status, std::string_view body, std::string_view content_type) override;
    Status write(std::string_view data) override;
    Status flush() override;
    bool is_websocket() const override;
    Status accept_websocket(std::shared_ptr<WebSocketHandler> handler,
                            std::string_view subprotocol) override;
    CancelToken& cancel_token() override { return connection_.cancel_token(); }

  private:
    // Defined in http_exchange.cpp.
    Status call_route(const Route* route);
    void release_session();
    Status receive(std::uint64_t limit, std::string_view setting);
    Status parse_buffered_body();
    int status_of(const Error& error) const;

    // Defined in http_response.cpp.
    bool may_have_content() const { return status_ >= 200 && status_ != 204 && status_ != 304; }
    void append_head(std::string& out);
    Status send_and_wait();
    void send_output(bool is_last);

    HttpConnection& connection_;
    HttpThread& thread_;
    RequestParser parser_;
    Request request_;
    IdentityPtr identity_;
    SessionLease session_;
    std::string body_;
    BufferCharge body_charge_;
    std::uint64_t received_bytes_ = 0;
    bool has_awaited_body_ = false, has_body_failed_ = false;

    int status_ = 204;
    std::string headers_, content_type_, content_;
    std::size_t policy_headers_size_ = 0;  // the start of headers_ that an error response keeps
    bool is_streaming_ = false, is_truncated_ = false, keeps_alive_ = false;
    std::shared_ptr<WebSocketHandler> websocket_;
};

}  // namespace aerolith::api
