#include <boost/asio/post.hpp>

#include "common/fast_paths.h"
#include "common/statement_boundary.h"
#include "common/wait_event.h"
#include "runtime/fiber.h"
#include "wire/auth/login_call.h"
#include "wire/net/connection.h"

namespace aerolith {

namespace {

/// Buffers larger than this are freed when the connection becomes idle.
constexpr std::size_t kIdleBuffer = 2048;
/// Until it has logged in, a client's input is read in steps of this size.
constexpr std::size_t kLoginInputLimit = 2048;
/// The Terminate message. A stream that ends after it was closed deliberately.
constexpr std::string_view kTerminateBytes("X\0\0\0\4", 5);

}  // namespace

void Connection::arm_read() {
    if (reading_ || closed_ || read_paused_) return;
    reading_ = true;
    transport_.socket().async_wait(
        Transport::Socket::wait_read,
        [self = shared_from_this()](const boost::system::error_code& failure) {
            self->reading_ = false;
            if (!failure) self->on_readable();
        });
}

void Connection::on_readable() {
    if (closed_) return;
    read_paused_ = read_available();
    take_input();
}

/// Runs the fiber last, because another thread may have taken over the event loop when it returns. Waiting for input
/// again needs a system call, so it is deferred until after the response.
void Connection::take_input() {
    boost::asio::post(thread_.io(), [self = shared_from_this()] { self->await_input(); });
    dispatch_input();
}

/// A client that has the thread to itself will probably send more soon, and polling its socket has lower latency than
/// the event loop.
void Connection::await_input() {
    const bool is_expected = is_enabled(FastPath::kDirectRead) && thread_.has_one_client() &&
                             !fiber_running_ && !reading_ && !closed_ && incoming_.empty();
    const auto has_come = [this] {
        read_paused_ = read_available();
        return !incoming_.empty() || closed_;
    };
    if (!is_expected || !thread_.poll_for(has_come)) return arm_read();
    count_hit(FastPath::kDirectRead);
    take_input();
}

/// Returns true if it stopped because the input buffer is full.
bool Connection::read_available() {
    const std::size_t limit = conversation_ ? kInputLimit : kLoginInputLimit;
    const std::span<char> scratch =
        thread_.scratch().first(std::min(limit, thread_.scratch().size()));
    while (incoming_.size() < limit) {
        IoResult result = direct_tls_.is_decided() || address_.is_local
                              ? transport_.read(scratch)
                              : direct_tls_.read(transport_, shared_, scratch);
        if (result.status == IoStatus::kClosed) closed_ = true;
        if (result.status == IoStatus::kWantWrite) arm_write();
        if (result.status != IoStatus::kDone) return false;
        const bool is_large = incoming_.size() + result.bytes > kIdleBuffer;
        const ChargedTo charged(is_large && conversation_ ? session_use() : nullptr);
        incoming_.insert(incoming_.end(), scratch.data(), scratch.data() + result.bytes);
        sent_terminate_ = std::string_view(scratch.data(), result.bytes).ends_with(kTerminateBytes);
        if (!transport_.tls() && result.bytes < scratch.size()) return false;
    }
    return true;
}

void Connection::dispatch_input() {
    if (finished_) return;
    if (fiber_running_) {
        if (input_event_) {
            input_event_->set();
        } else if (closed_) {
            notice_closed();
        }
        return;
    }
    merge_incoming();
    if (closed_ || current_.is_ready(stage_)) start_fiber();
}

/// Cancels the running statement, because the client that would receive its result has disconnected.
void Connection::notice_closed() {
    if (session_ && !sent_terminate_) session_->cancel_token().cancel(CancelReason::kAdministrator);
    if (output_event_) output_event_->set();
}

bool Connection::merge_incoming() {
    if (incoming_.empty()) return false;
    current_.append(incoming_, stage_, session_use());
    // Resume without waiting for the socket, because received data may be buffered in the TLS session.
    if (std::exchange(read_paused_, false))
        boost::asio::post(thread_.io(), [self = shared_from_this()] { self->on_readable(); });
    return true;
}

Result<std::optional<Frame>> Connection::buffered_frame() {
    do {
        if (auto frame = TRY(current_.take(stage_))) return frame;
    } while (merge_incoming());
    return std::optional<Frame>();
}

/// Runs under vital(), because the recorded state of the socket must stay consistent.
Result<std::optional<Frame>> Connection::wait_frame(CancelToken* token) {
    return vital([&] { return wait_for_input(token); });
}

Result<std::optional<Frame>> Connection::wait_for_input(CancelToken* token) {
    // The fiber already owns this input, so it can take it on any thread.
    if (auto frame = TRY(current_.take(stage_))) return frame;
    return_to_io_thread();
    for (;;) {
        if (auto frame = TRY(buffered_frame())) return frame;
        if (login_expired_ && stage_ != FrameStage::kStartUp && stage_ != FrameStage::kSession)
            return login_timeout_error();
        if (closed_) return std::optional<Frame>();
        TRY(send(token));
        // send() may have parked the fiber, and input may have arrived meanwhile.
        if (!incoming_.empty() || closed_) continue;
        Event arrived;
        input_event_ = &arrived;
        const Waiting waiting(WaitEvent::kClientRead);
        WaitResult result = wait(arrived, Deadline::never(), token);
        input_event_ = nullptr;
        if (result == WaitResult::kCancelled) return token->error();
    }
}

void Connection::release_buffers() {
    current_.shrink(kIdleBuffer);
    if (incoming_.empty() && incoming_.capacity() > kIdleBuffer)
        std::vector<char>().swap(incoming_);
    if (output_.empty() && output_.capacity() > kIdleBuffer) std::string().swap(output_);
    if (sending_.empty() && sending_.capacity() > kIdleBuffer) std::string().swap(sending_);
}

}  // namespace aerolith
