#include <poll.h>

#include <boost/asio/post.hpp>

#include "api/http/http_connection.h"
#include "api/http/request_parser.h"
#include "api/http/websocket_link.h"
#include "common/fast_paths.h"

namespace aerolith::api {

void HttpConnection::consume(std::size_t bytes) {
    constexpr std::size_t kMaxIdleCapacity = 1024;
    consumed_ += bytes;
    if (consumed_ == input_.size()) {
        consumed_ = 0;
        input_.clear();
        if (input_.capacity() > kMaxIdleCapacity) input_.shrink_to_fit();
        input_charge_.release();
    }
    // Does not wait for the socket, because the TLS session may have buffered input.
    if (input().size() <= RequestParser::kMaxHeadBytes && std::exchange(is_input_full_, false))
        thread_.loop.post([self = shared_from_this()] { self->on_readable(); });
}

/// Detects a disconnect behind input that has not been read.
bool HttpConnection::has_hung_up() {
    pollfd watched{transport_.socket().native_handle(), POLLRDHUP, 0};
    return ::poll(&watched, 1, 0) > 0;
}

void HttpConnection::read_available() {
    input_.erase(0, std::exchange(consumed_, 0));
    while (input_.size() <= RequestParser::kMaxHeadBytes) {
        std::span<char> scratch = thread_.loop.scratch();
        if (role_ == kInvalidOid)
            scratch = scratch.first(RequestParser::kMaxHeadBytes + 1 - input_.size());
        const IoResult result = transport_.read(scratch);
        if (result.status == IoStatus::kClosed) abort();
        if (result.status == IoStatus::kWantWrite) expect_writable();
        if (result.status != IoStatus::kDone) break;
        input_.append(scratch.data(), result.bytes);
        if (unsent_bytes() == 0) credit_transfer(result.bytes);
        if (!transport_.tls() && result.bytes < scratch.size()) break;
    }
    is_input_full_ = input_.size() > RequestParser::kMaxHeadBytes;
    if (state_ == State::kClosing) consume(input_.size());
}

void HttpConnection::on_readable() {
    read_available();
    on_input();
}

/// Defers the system call that waits for more input until after the response.
void HttpConnection::on_input() {
    boost::asio::post(thread_.loop.io(), [self = shared_from_this()] { self->expect_input(); });
    dispatch();
}

/// Also waits during a request, in order to notice a disconnect.
void HttpConnection::expect_input() {
    // Only input that has to wait is charged. It is at most a head and one read, which count as a small buffer.
    if (!input_charge_.resize(std::min(input_.capacity(), BufferCharge::kSmallBytes), role_).ok())
        return abort();
    if (expects_input_ || is_input_full_ || is_closed()) return;
    // A client that has the thread to itself will probably send its next request soon.
    if (!has_fiber_ && !websocket_ && input().empty() && thread_.loop.has_one_client() &&
        is_enabled(FastPath::kDirectRead) && thread_.loop.poll_for([this] {
            read_available();
            return !input().empty() || is_closed();
        }))
        return on_input();
    expects_input_ = true;
    transport_.socket().async_wait(Transport::Socket::wait_read,
                                   [self = shared_from_this()](const boost::system::error_code&) {
                                       self->expects_input_ = false;
                                       self->on_readable();
                                   });
}

void HttpConnection::send(std::string bytes) {
    if (state_ != State::kOpen) return;
    if (output_.empty())
        output_ = std::move(bytes);
    else
        output_ += bytes;
    if (!expects_writable_) write_available();
}

void HttpConnection::write_available() {
    while (unsent_bytes() > 0) {
        const IoResult result = transport_.write(std::string_view(output_).substr(sent_));
        if (result.status == IoStatus::kClosed) return abort();
        if (result.status != IoStatus::kDone)
            return output_charge_.resize(output_.size(), role_).ok() ? expect_writable() : abort();
        sent_ += result.bytes;
        credit_transfer(result.bytes);
    }
    std::string().swap(output_);
    sent_ = 0;
    output_charge_.release();
    if (state_ == State::kClosing) transport_.finish_writing();
}

void HttpConnection::expect_writable() {
    if (std::exchange(expects_writable_, true)) return;
    transport_.socket().async_wait(Transport::Socket::wait_write,
                                   [self = shared_from_this()](const boost::system::error_code&) {
                                       self->expects_writable_ = false;
                                       self->write_available();
                                       if (self->websocket_) self->websocket_->flush();
                                       self->on_readable();  // A TLS handshake writes during reads.
                                   });
}

void HttpConnection::credit_transfer(std::size_t bytes) {
    // The cap leaves a whole timeout after await_socket() has subtracted the current wait.
    wait_budget_ = std::min<std::chrono::nanoseconds>(
        wait_budget_ + kMaxTimePerByte * static_cast<std::int64_t>(bytes), 2 * timeout());
}

Status HttpConnection::await_socket() {
    wait_budget_ = std::min<std::chrono::nanoseconds>(wait_budget_, timeout());
    Event ready;
    socket_event_ = &ready;
    const std::int64_t begin = system_clock().monotonic_nanos();
    const WaitResult result = wait(ready, Deadline{begin + wait_budget_.count()}, &cancel_);
    socket_event_ = nullptr;
    wait_budget_ -= std::chrono::nanoseconds(system_clock().monotonic_nanos() - begin);
    if (is_closed()) return Error(SqlState::kConnectionFailure, "connection to client lost");
    if (result != WaitResult::kTimeout) return cancel_.check();
    return Error(SqlState::kConnectionFailure, "timed out waiting for the client");
}

Status HttpConnection::await_input() {
    for (const std::size_t size = input().size(); input().size() == size;) TRY(await_socket());
    return {};
}

Status HttpConnection::await_sent() {
    while (unsent_bytes() > 0 || is_closed()) TRY(await_socket());
    return {};
}

}  // namespace aerolith::api
