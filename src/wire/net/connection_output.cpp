#include "common/statement_boundary.h"
#include "common/wait_event.h"
#include "runtime/fiber.h"
#include "wire/net/connection.h"

namespace aerolith {

void Connection::hand_over() {
    if (sending_.empty()) {
        sending_.swap(output_);
    } else {
        const ChargedTo charged(sending_.size() > kOutputLimit ? session_use() : nullptr);
        sending_.append(output_);
        output_.clear();
    }
}

void Connection::write_some() {
    while (unsent() > 0) {
        IoResult result = transport_.write(std::string_view(sending_).substr(sent_));
        if (result.status == IoStatus::kDone) {
            sent_ += result.bytes;
            continue;
        }
        if (result.status == IoStatus::kWantWrite) arm_write();
        if (result.status == IoStatus::kClosed) lose_peer();
        break;
    }
    if (unsent() == 0) {
        sending_.clear();
        sent_ = 0;
        if (output_event_) output_event_->set();
        if (!fiber_running_) release_buffers();
    }
}

void Connection::lose_peer() {
    closed_ = true;
    sending_.clear();
    sent_ = 0;
    if (fiber_running_) {
        if (input_event_) input_event_->set();
        sent_terminate_ = false;
        notice_closed();
    } else {
        thread_.post([self = shared_from_this()] { self->dispatch_input(); });
    }
}

void Connection::arm_write() {
    if (writing_ || finished_) return;
    writing_ = true;
    transport_.socket().async_wait(
        Transport::Socket::wait_write,
        [self = shared_from_this()](const boost::system::error_code& failure) {
            self->writing_ = false;
            if (failure) return;
            self->write_some();
            // A TLS handshake may have been waiting for the socket to become writable.
            if (self->transport_.tls()) self->on_readable();
        });
}

void Connection::send_soon() {
    hand_over();
    // If more input is buffered, the response is written when the fiber parks or ends, whichever comes first.
    if (send_scheduled_ || !has_buffered_input()) return;
    send_scheduled_ = true;
    thread_.post([self = shared_from_this()] {
        self->send_scheduled_ = false;
        if (!self->finished_) self->write_some();
    });
}

/// Runs under vital(), because the recorded state of the socket must stay consistent.
Status Connection::send(CancelToken* token) {
    return vital([&] { return hand_over_and_wait(token); });
}

Status Connection::hand_over_and_wait(CancelToken* token) {
    FiberExecutor& here = Fiber::current()->executor();
    return_to_io_thread();
    bool sent = sending_.size() <= kOutputLimit || wait_until_sent(token, Deadline::never());
    hand_over();
    write_some();
    if (sent && unsent() > kUnsentLimit) sent = wait_until_sent(token, Deadline::never());
    bool cancelled = !sent && token && token->is_cancelled();
    if (&here != &thread_) Fiber::current()->move_to(here);
    if (closed_) return Error(SqlState::kConnectionFailure, "connection to client lost");
    if (cancelled) return token->error();
    return {};
}

/// Returns false on cancellation or timeout, or if the session is being terminated.
bool Connection::wait_until_sent(CancelToken* token, Deadline deadline) {
    write_some();
    if (unsent() == 0) return true;
    Event sent;
    output_event_ = &sent;
    const Waiting waiting(WaitEvent::kClientWrite);
    (void)wait(sent, deadline, token);
    output_event_ = nullptr;
    return unsent() == 0;
}

}  // namespace aerolith
