#include "api/http/http_exchange.h"

#include "api/core/errors.h"
#include "api/core/fibers.h"
#include "api/http/websocket_link.h"
#include "security/base64.h"

namespace aerolith::api {

static const Route* find_route(const std::vector<Route>& routes, std::string_view target) {
    const Route* longest = nullptr;
    for (const Route& route : routes) {
        const std::size_t size = route.prefix.size();
        if (target.starts_with(route.prefix) &&
            (target.size() == size || target[size] == '/' || target[size] == '?') &&
            (!longest || size > longest->prefix.size()))
            longest = &route;
    }
    return longest;
}

bool HttpExchange::serve() {
    const Result<std::size_t> head = parser_.parse_head(connection_.input(), request_);
    if (!head.ok()) {
        (void)reject(head.error().state() == SqlState::kProgramLimitExceeded ? 431 : 400,
                     head.error());
        send_output(true);
        return false;
    }
    connection_.consume(*head);
    keeps_alive_ = thread_.site.keeps_alive && parser_.keeps_alive();
    const Route* route = find_route(thread_.site.routes, request_.target);
    const auto call = [this, route] { return call_route(route); };
    const bool leaves_loop = thread_.site.gateway && !(route && route->stays_on_loop);
    const Status status = leaves_loop ? run_handler(thread_.site.gateway->workers(), call) : call();
    release_session();
    return_to(thread_.loop);
    if (!status.ok()) {
        websocket_.reset();
        headers_.resize(policy_headers_size_);
        (void)reject(status_of(status.error()), status.error());
    }
    if (is_truncated_) return false;
    if (has_body_failed_ || !parse_buffered_body().ok() || !parser_.is_done()) keeps_alive_ = false;
    send_output(true);
    if (!websocket_) return keeps_alive_;
    auto link = std::make_shared<WebSocketLink>(connection_, std::move(websocket_));
    if (identity_) link->set_authenticated(*identity_);
    connection_.upgrade(std::move(link));
    return true;
}

Status HttpExchange::call_route(const Route* route) {
    if (thread_.site.policy && TRY(thread_.site.policy(*this))) return {};
    policy_headers_size_ = headers_.size();
    if (!route)
        return reject(404, Error(SqlState::kUndefinedObject, "path does not exist in the API"));
    if (const std::string_view coding = request_.header("content-encoding");
        !coding.empty() && coding != "identity")
        return reject(415, not_supported("a compressed request body"));
    std::vector<std::string>& segments = request_.segments;
    segments.erase(
        segments.begin(),
        segments.begin() + std::min(std::ranges::count(route->prefix, '/'), std::ssize(segments)));
    return route->handle(*this);
}

int HttpExchange::status_of(const Error& error) const {
    if (has_body_failed_ && error.state() == SqlState::kConnectionFailure) return 408;
    if (error.state() == SqlState::kInsufficientPrivilege && identity_ && identity_->is_anonymous)
        return 401;
    return http_status(error);
}

Result<IdentityPtr> HttpExchange::identity() {
    if (identity_) return identity_;
    return authenticate(request_.header("authorization"), {});
}

Result<IdentityPtr> HttpExchange::authenticate(std::string_view authorization,
                                               const SessionTarget& target) {
    IdentityPtr verified = TRY(thread_.site.gateway->authenticate(authorization, client(), target));
    TRY(connection_.assign(*verified, ConnectionUse::kRequest));
    identity_ = std::move(verified);
    return identity_;
}

Result<SqlSession*> HttpExchange::session() {
    if (session_) return session_.get();
    TRY(identity());
    const OnEventLoop on_loop(thread_.loop, thread_.site.gateway->workers());
    session_ = TRY(thread_.site.gateway->borrow(*identity_, &cancel_token()));
    return_to(thread_.loop);
    connection_.set_session(session_.get());
    return session_.get();
}

void HttpExchange::release_session() {
    if (!session_) return;
    return_to(thread_.loop);
    connection_.set_session(nullptr);
    session_.reset();
}

Status HttpExchange::parse_buffered_body() {
    const std::size_t before = body_.size();
    connection_.consume(TRY(parser_.parse_body(connection_.input(), body_)));
    received_bytes_ += body_.size() - before;
    return {};
}

/// Appends at least one byte to body_, unless the body ends first.
Status HttpExchange::receive(std::uint64_t limit, std::string_view setting) {
    const OnEventLoop on_loop(thread_.loop, thread_.site.gateway->workers());
    if (std::exchange(has_body_failed_, true))
        return Error(SqlState::kProtocolViolation, "could not read the request body");
    for (const std::size_t before = body_.size();;) {
        TRY(parse_buffered_body());
        if (std::max(received_bytes_, parser_.declared_size()) > limit)
            return error(SqlState::kProgramLimitExceeded,
                         "request body exceeds the limit of {} bytes", limit)
                .hint(fmt::format("A superuser can raise {}.", setting));
        if (parser_.is_done() || body_.size() > before) break;
        if (!std::exchange(has_awaited_body_, true) && !is_streaming_ &&
            has_token(request_.header("expect"), "100-continue"))
            connection_.send("HTTP/1.1 100 Continue\r\n\r\n");
        TRY(connection_.await_input());
    }
    TRY(body_charge_.resize(body_.size(), connection_.role()));
    has_body_failed_ = false;
    return {};
}

Result<std::string_view> HttpExchange::body() {
    TRY(identity());
    while (!parser_.is_done() || has_body_failed_)
        TRY(receive(identity_->max_request_bytes, "aerolith.api_max_request_size"));
    return std::string_view(body_);
}

Result<std::optional<std::string_view>> HttpExchange::read_body() {
    TRY(identity());
    body_.clear();
    TRY(receive(identity_->max_import_bytes, "aerolith.api_max_import_size"));
    return body_.empty() ? std::nullopt : std::optional<std::string_view>(body_);
}

bool HttpExchange::is_websocket() const {
    return request_.method == "GET" && parser_.is_upgrade() &&
           has_token(request_.header("upgrade"), "websocket");
}

Status HttpExchange::accept_websocket(std::shared_ptr<WebSocketHandler> handler,
                                      std::string_view subprotocol) {
    const std::string_view key = request_.header("sec-websocket-key");
    if (!is_websocket() || !parser_.is_done() || request_.header("sec-websocket-version") != "13" ||
        base64_decode(key).value_or("").size() != 16)
        return Error(SqlState::kProtocolViolation,
                     "request is not a WebSocket handshake of version 13");
    if (identity_) TRY(connection_.assign(*identity_, ConnectionUse::kStream));
    set_header("Upgrade", "websocket");
    set_header("Sec-WebSocket-Accept", websocket_accept_value(key));
    if (has_token(request_.header("sec-websocket-protocol"), subprotocol))
        set_header("Sec-WebSocket-Protocol", subprotocol);
    websocket_ = std::move(handler);
    return respond(101, {}, {});
}

}  // namespace aerolith::api
