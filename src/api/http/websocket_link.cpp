#include "api/http/websocket_link.h"

#include "api/core/fibers.h"
#include "api/http/http_connection.h"
#include "common/bytes.h"

namespace aerolith::api {

static std::string close_frame_payload(std::uint16_t code, std::string_view reason) {
    constexpr std::size_t kMaxReasonBytes = 123;
    reason = reason.substr(0, kMaxReasonBytes);
    while (!check_request_text(reason).ok()) reason.remove_suffix(1);
    std::string payload;
    append_big(payload, code);
    return payload.append(reason);
}

WebSocketLink::WebSocketLink(HttpConnection& connection, std::shared_ptr<WebSocketHandler> handler)
    : connection_(&connection), handler_(std::move(handler)) {
    ++api_counters.websockets;
}

bool WebSocketLink::enqueue(WebSocketOpcode opcode, std::string_view payload) {
    constexpr std::size_t kCongestedBytes = 64 * 1024;
    const Unmetered unmetered;
    const std::lock_guard lock(mutex_);
    if (is_closing_) return false;
    const bool overflows = queue_.size() + sending_bytes_ > kMaxUnsentBytes ||
                           !queue_charge_.resize(queue_.size(), connection_->role()).ok();
    is_closing_ = overflows || opcode == WebSocketOpcode::kClose;
    if (queue_.empty() || is_closing_)
        connection_->thread().loop.post([self = shared_from_this()] { self->flush(); });
    if (overflows) {
        std::string().swap(queue_);
        append_websocket_frame(
            WebSocketOpcode::kClose,
            close_frame_payload(kCloseTryAgainLater, "the client reads too slowly"), queue_);
        return false;
    }
    append_websocket_frame(opcode, payload, queue_);
    was_congested_ |= queue_.size() + sending_bytes_ > kCongestedBytes;
    return true;
}

std::size_t WebSocketLink::unsent_bytes() const {
    const std::lock_guard lock(mutex_);
    return queue_.size() + sending_bytes_;
}

void WebSocketLink::close(std::uint16_t code, std::string_view reason) {
    enqueue(WebSocketOpcode::kClose, close_frame_payload(code, reason));
}

void WebSocketLink::set_authenticated(const Identity& identity) {
    if (const Status assigned = connection_->assign(identity, ConnectionUse::kStream);
        !assigned.ok())
        return close(kCloseTryAgainLater, assigned.error().message());
    max_message_bytes_ = identity.max_request_bytes;
}

void WebSocketLink::flush() {
    if (!connection_) return;
    const std::lock_guard lock(mutex_);
    if (is_closing_ || connection_->unsent_bytes() == 0) {
        queue_charge_.release();
        connection_->send(std::exchange(queue_, {}));
    }
    sending_bytes_ = connection_->unsent_bytes();
    if (is_closing_) return connection_->close_gracefully();
    if (sending_bytes_ > 0 || !std::exchange(was_congested_, false)) return;
    has_drained_ = true;
    connection_->schedule();
}

void WebSocketLink::on_timer() {
    const std::size_t before = std::exchange(bytes_at_timer_, reader_.buffered_bytes());
    const auto expected = static_cast<std::size_t>(connection_->timeout() / kMaxTimePerByte);
    if (before > 0 && bytes_at_timer_ < before + expected)
        close(kClosePolicyViolation, "the client sends too slowly");
    else if (is_authenticated())
        enqueue(WebSocketOpcode::kPing, {});
    else
        close(kCloseNotAuthenticated, "the client did not authenticate in time");
}

bool WebSocketLink::has_work() const {
    return !has_opened_ || has_drained_ || !connection_->input().empty();
}

/// `call` returns a Status or nothing.
template <class Call>
void WebSocketLink::notify(const Call& call) {
    const Status status =
        run_handler(connection_->thread().site.gateway->workers(), [&]() -> Status {
            if constexpr (std::is_void_v<decltype(call())>)
                call();
            else
                TRY(call());
            return {};
        });
    if (!status.ok()) close(kCloseInternalError, status.error().message());
}

void WebSocketLink::serve() {
    if (!std::exchange(has_opened_, true))
        notify([&] { return handler_->on_open(shared_from_this()); });
    else if (std::exchange(has_drained_, false))
        notify([&] { handler_->on_drained(); });
    else
        read_message();
    flush();
}

void WebSocketLink::read_message() {
    constexpr std::uint64_t kMaxUnauthenticatedBytes = 16 * 1024;
    std::string_view input = connection_->input();
    const auto message = reader_.read(
        input, is_authenticated() ? max_message_bytes_.load() : kMaxUnauthenticatedBytes);
    connection_->consume(connection_->input().size() - input.size());
    if (const Status charged = reader_charge_.resize(reader_.buffered_bytes(), connection_->role());
        !charged.ok())
        return close(kCloseTryAgainLater, charged.error().message());
    if (!message) return;
    if (message->opcode == WebSocketOpcode::kClose) close(message->close_code, {});
    if (message->opcode == WebSocketOpcode::kPing)
        enqueue(WebSocketOpcode::kPong, message->payload);
    if (message->opcode != WebSocketOpcode::kText) return;
    bytes_at_timer_ = 0;
    notify([&] { return handler_->on_message(message->payload); });
}

void WebSocketLink::finish() {
    {
        const std::lock_guard lock(mutex_);
        is_closing_ = true;
    }
    notify([&] {
        const auto handler = std::move(handler_);
        if (has_opened_) handler->on_close();
    });
    connection_ = nullptr;
    --api_counters.websockets;
}

}  // namespace aerolith::api
