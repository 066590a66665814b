#include <boost/asio/post.hpp>

#include "common/fast_paths.h"
#include "common/statement_boundary.h"
#include "common/wait_event.h"
#include "runtime/fiber.h"
#include "wire/net/connection.h"

namespace aerolith {

namespace {

/// Buffers larger than this are freed when the connection becomes idle.
constexpr std::size_t kIdleBuffer = 2048;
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

/// Reads without waiting for the socket, because received data may be buffered in the TLS session.
void Connection::resume_reading() {
    read_paused_ = false;
    boost::asio::post(thread_.io(), [self = shared_from_this()] { self->on_readable(); });
}

/// Returns true if it stopped because the input buffer is full.
bool Connection::read_available() {
    std::span<char> scratch = thread_.scratch();
    while (incoming_.size() < kInputLimit) {
        IoResult result = transport_.read(scratch);
        if (result.status == IoStatus::kClosed) closed_ = true;
        if (result.status == IoStatus::kWantWrite) arm_write();
        if (result.status != IoStatus::kDone) return false;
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
    auto size = frame_size(current_input(), stage_);
    bool complete = size.ok() && *size && **size <= current_input().size();
    if (complete || closed_ || !size.ok()) start_fiber();
}

/// Cancels the running statement, because the client that would receive its result has disconnected.
void Connection::notice_closed() {
    if (session_ && !sent_terminate_) session_->cancel_token().cancel(CancelReason::kAdministrator);
    if (output_event_) output_event_->set();
}

bool Connection::merge_incoming() {
    if (incoming_.empty()) return false;
    if (taken_ == current_.size()) {
        current_.swap(incoming_);
    } else {
        current_.erase(current_.begin(), current_.begin() + static_cast<std::ptrdiff_t>(taken_));
        current_.insert(current_.end(), incoming_.begin(), incoming_.end());
    }
    incoming_.clear();
    taken_ = 0;
    if (read_paused_) resume_reading();
    return true;
}

/// Uses only input that the fiber already owns, so it is safe on any thread.
Result<std::optional<Frame>> Connection::take_frame() {
    auto size = TRY(frame_size(current_input(), stage_));
    if (!size || *size > current_input().size()) return std::optional<Frame>();
    Frame frame = frame_at(current_input(), stage_);
    taken_ += *size;
    return std::optional(frame);
}

Result<std::optional<Frame>> Connection::buffered_frame() {
    do {
        if (auto frame = TRY(take_frame())) return frame;
    } while (merge_incoming());
    return std::optional<Frame>();
}

/// Runs under vital(), because the recorded state of the socket must stay consistent.
Result<std::optional<Frame>> Connection::wait_frame(CancelToken* token) {
    return vital([&] { return wait_for_input(token); });
}

Result<std::optional<Frame>> Connection::wait_for_input(CancelToken* token) {
    if (auto frame = TRY(take_frame())) return frame;
    return_to_io_thread();
    for (;;) {
        if (auto frame = TRY(buffered_frame())) return frame;
        if (login_expired_ && stage_ == FrameStage::kAuthentication) {
            return Error(SqlState::kQueryCanceled, "canceling authentication due to timeout");
        }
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

void Connection::keep_frame(bool keep) {
    if (!keep) {
        if (!kept_.empty()) std::vector<char>().swap(kept_);
    } else if (kept_.empty()) {
        std::vector<char> rest(current_.begin() + static_cast<std::ptrdiff_t>(taken_),
                               current_.end());
        kept_ = std::move(current_);
        current_ = std::move(rest);
        taken_ = 0;
    }
}

void Connection::release_buffers() {
    if (taken_ == current_.size()) {
        current_.clear();
        taken_ = 0;
    }
    if (current_.empty() && current_.capacity() > kIdleBuffer) std::vector<char>().swap(current_);
    if (incoming_.empty() && incoming_.capacity() > kIdleBuffer)
        std::vector<char>().swap(incoming_);
    if (output_.empty() && output_.capacity() > kIdleBuffer) std::string().swap(output_);
    if (sending_.empty() && sending_.capacity() > kIdleBuffer) std::string().swap(sending_);
}

}  // namespace aerolith
