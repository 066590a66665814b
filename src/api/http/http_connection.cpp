#include "api/http/http_connection.h"

#include "api/core/fibers.h"
#include "api/http/http_exchange.h"
#include "api/http/websocket_link.h"

namespace aerolith::api {

/// Longer than the idle timeouts of common proxies, which then never send a request on a closing connection.
constexpr std::chrono::minutes kHttpKeepAliveTimeout{11};

void HttpConnection::start(std::shared_ptr<TlsContext> tls) {
    position_ = thread_.connections.insert(thread_.connections.end(), shared_from_this());
    if (tls) transport_.start_tls(std::move(tls));
    deadline_ = Deadline::after(timeout());
    limit_unauthenticated();
    on_readable();
}

/// A connection costs up to 64 kB with TLS, so those without a role get about a sixteenth of the memory limit.
void HttpConnection::limit_unauthenticated() {
    const auto per_node =
        static_cast<std::size_t>(std::max<std::int64_t>(process_memory::limit_bytes() >> 20, 200));
    const std::size_t limit = std::max<std::size_t>(per_node / thread_.server.thread_count(), 1);
    auto& waiting = thread_.unauthenticated;
    if (waiting.size() >= limit)
        std::erase_if(waiting, [](const std::weak_ptr<HttpConnection>& each) {
            const auto connection = each.lock();
            return !connection || connection->is_closed() || connection->role() != kInvalidOid;
        });
    if (waiting.size() >= limit) {
        if (const auto oldest = waiting.front().lock()) oldest->abort();
        waiting.erase(waiting.begin());
    }
    waiting.push_back(weak_from_this());
}

void HttpConnection::check_timeout() {
    if (is_input_full_ && !is_closed() && has_hung_up()) return abort();
    if (has_fiber_ || !deadline_.passed()) return;
    if (!websocket_ || state_ != State::kOpen) return abort();
    const bool has_transferred = std::exchange(wait_budget_, {}).count() > 0;
    if (unsent_bytes() > 0 && !has_transferred) return abort();
    deadline_ = Deadline::after(timeout());
    websocket_->on_timer();
}

void HttpConnection::shut_down() {
    cancel_.cancel(CancelReason::kShutdown);
    if (websocket_) {
        websocket_->close(kCloseGoingAway, "the server is shutting down");
        websocket_->flush();
    }
    if (!has_fiber_) abort();
}

void HttpConnection::abort() {
    if (is_closed()) return;
    state_ = State::kClosed;
    transport_.close();
    cancel_.cancel(CancelReason::kUserRequest);
    if (session_) session_->cancel();
    schedule();
}

/// Closing a socket with unread input resets the connection, and the client could lose the response.
void HttpConnection::close_gracefully() {
    if (state_ != State::kOpen) return;
    state_ = State::kClosing;
    deadline_ = Deadline::after(timeout());
    consume(input().size());
    if (unsent_bytes() == 0) transport_.finish_writing();
    schedule();
}

bool HttpConnection::is_evictable() const {
    return !is_closed() && !is_protected_;
}

Status HttpConnection::assign(const Identity& identity, ConnectionUse use) {
    role_ = identity.role_id;
    const bool is_stream = use == ConnectionUse::kStream;
    if (identity.is_anonymous && !is_stream)
        return {};  // Anyone can send these, so they stay evictable.
    if (!slot_.claim(std::uint64_t{identity.role_id} * 2 + is_stream, 1,
                     static_cast<std::uint64_t>(thread_.site.max_connections)))
        return error(SqlState::kTooManyConnections, "too many API connections for role \"{}\"",
                     identity.role)
            .hint("Connect to another node, or raise the server option --api-max-connections.");
    is_protected_ = true;
    return {};
}

void HttpConnection::unassign() {
    slot_.release();
    is_protected_ = false;
}

void HttpConnection::set_session(SqlSession* session) {
    session_ = session;
    if (session && is_closed()) session->cancel();
}

void HttpConnection::schedule() {
    thread_.loop.post([self = shared_from_this()] { self->dispatch(); });
}

bool HttpConnection::has_work() const {
    if (state_ != State::kOpen) return websocket_ || state_ == State::kClosed;
    return websocket_ ? websocket_->has_work() : RequestParser::has_head(input());
}

/// Must be the last step of a handler of the event loop, which may belong to another thread afterwards.
void HttpConnection::dispatch() {
    if (has_fiber_) {
        if (socket_event_) std::exchange(socket_event_, nullptr)->set();
    } else if (has_work()) {
        has_fiber_ = true;
        thread_.loop.note_turn(this);
        Fiber::start_here(thread_.loop, [this] { run_fiber(); });
    } else if (!websocket_ && !input().empty()) {
        deadline_ = earlier(deadline_, Deadline::after(timeout()));
    }
}

/// Handles one event, so that a client that pipelines requests takes turns with the others.
void HttpConnection::run_fiber() {
    const auto self = shared_from_this();
    if (state_ != State::kOpen)
        finish();
    else if (websocket_)
        websocket_->serve();
    else
        serve_request();
    has_fiber_ = false;
    if (thread_.server.is_stopping()) shut_down();
    if (has_work()) schedule();
}

void HttpConnection::serve_request() {
    thread_.connections.splice(thread_.connections.end(), thread_.connections, position_);
    wait_budget_ = timeout();
    const bool keeps_alive = HttpExchange(*this).serve();
    if (!await_sent().ok()) abort();
    if (!websocket_) unassign();
    if (!keeps_alive) return close_gracefully();
    deadline_ = Deadline::after(websocket_ || !input().empty() ? timeout() : kHttpKeepAliveTimeout);
}

void HttpConnection::finish() {
    unassign();
    if (websocket_) std::exchange(websocket_, nullptr)->finish();
    if (state_ != State::kClosed) return;
    state_ = State::kFinished;
    thread_.connections.erase(position_);
    --thread_.site.counters.connections;
}

}  // namespace aerolith::api
