#include "wire/net/connection.h"

#include "common/statement_boundary.h"
#include "runtime/clock.h"
#include "runtime/fiber.h"
#include "wire/start_up.h"

namespace aerolith {

namespace {

/// The number of messages that a fiber handles before it yields to the other fibers of its thread.
constexpr int kMessagesPerTurn = 64;
/// About what a new session and its connection allocate before the first message.
constexpr std::int64_t kSessionBytes = 128 * 1024;

Error idle_timeout_error(TransactionStatus status) {
    if (status == TransactionStatus::kIdle) {
        return Error(SqlState::kIdleSessionTimeout,
                     "terminating connection due to idle-session timeout");
    }
    return Error(SqlState::kIdleInTransactionSessionTimeout,
                 "terminating connection due to idle-in-transaction timeout");
}

}  // namespace

Connection::Connection(IoThread& thread, WireShared& shared, Transport::Socket socket,
                       PeerAddress address)
    : thread_(thread),
      shared_(shared),
      transport_(std::move(socket)),
      address_(std::move(address)),
      accepted_nanos_(system_clock().monotonic_nanos()) {
    thread_.connections().insert(this);
    shared_.connections.fetch_add(1);
}

Connection::~Connection() {
    if (!finished_) thread_.connections().erase(this);  // the event loop has stopped
    shared_.connections.fetch_sub(1);
}

void Connection::start() {
    timer_ =
        thread_.schedule_after(shared_.options.authentication_timeout, [weak = weak_from_this()] {
            auto self = weak.lock();
            if (!self) return;
            self->timer_ = 0;
            self->login_expired_ = true;
            self->abandon_unless_session();
        });
    on_readable();
}

void Connection::abandon_unless_session() {
    if (conversation_ || finished_) return;
    closed_ = true;
    login_token_.cancel(CancelReason::kUserRequest);
    if (!fiber_running_) {
        close_hard();
    } else if (input_event_) {
        input_event_->set();
    }
}

bool Connection::evict_oldest_login(IoThread& thread) {
    Connection* oldest = nullptr;
    for (Connection* each : thread.connections())
        if (!each->conversation_ && !each->closed_ &&
            (!oldest || each->accepted_nanos_ < oldest->accepted_nanos_))
            oldest = each;
    if (oldest) oldest->abandon_unless_session();
    return oldest != nullptr;
}

void Connection::close_hard() {
    closed_ = true;
    finished_ = true;
    // The last reference can end on a thread that has lost the event loop, so the destructor cannot do this.
    thread_.connections().erase(this);
    disarm_timer();
    transport_.close();
}

bool Connection::has_buffered_input() const {
    return !current_.rest().empty() || !incoming_.empty();
}

void Connection::start_tls() {
    transport_.start_tls(shared_.tls(), kAlpnProtocol);
}

void Connection::start_fiber() {
    fiber_running_ = true;
    thread_.note_turn(this);
    keep_alive_ = shared_from_this();
    if (conversation_) disarm_timer();
    Fiber::start_here(thread_, [this] { run_fiber(); });
}

void Connection::run_fiber() {
    auto self = std::move(keep_alive_);
    if (conversation_ || open_session()) {
        // Delivering may wait for the client, and messages may arrive meanwhile.
        do handle_messages();
        while (!conversation_->ended() && !closed_ && conversation_->deliver_notifications());
    }
    if (!conversation_ || conversation_->ended() || closed_) {
        finish();
    } else {
        transport_.configure(session_->tcp_settings());
        write_some();
        release_buffers();
        arm_idle_timer();
    }
    fiber_running_ = false;
}

bool Connection::open_session() {
    StartedSession started = start_up(*this, shared_);
    session_ = std::move(started.session);
    if (!session_) return false;
    shared_.sessions.fetch_add(1);
    session_charge_ = MemoryCharge(*session_use(), kSessionBytes);
    disarm_timer();
    session_->cancel_token().set_listener([weak = weak_from_this(), &thread = thread_] {
        thread.post([weak] {
            if (auto self = weak.lock()) self->on_token();
        });
    });
    session_->set_notification_listener([weak = weak_from_this(), &thread = thread_] {
        thread.post([weak] {
            if (auto self = weak.lock()) self->wake_if_idle();
        });
    });
    conversation_ =
        std::make_unique<Conversation>(*session_, *this, std::move(started.replication));
    if (conversation_->replication()) shared_.replication_sessions.fetch_add(1);
    long_cancel_key_ = std::move(started.long_cancel_key);
    conversation_->begin(long_cancel_key_.get());
    if (shared_.stopping.load()) session_->cancel_token().cancel(CancelReason::kShutdown);
    return true;
}

void Connection::handle_messages() {
    conversation_->end_if_terminated();
    conversation_->deliver_notifications();
    if (idle_expired_ && !conversation_->ended()) {
        conversation_->end_with(
            idle_timeout_error(session_->transaction_status()).severity(Severity::kFatal));
    }
    for (int handled = 1; !conversation_->ended(); ++handled) {
        // Messages that have arrived meanwhile are not run, so the client can safely send them to another node.
        if (shared_.draining.load() && conversation_->is_between_transactions()) {
            Status stays = shared_.backend.check_may_stay(session_->process_id());
            return_to_io_thread();
            if (!stays.ok())
                return conversation_->end_with(stays.take_error().severity(Severity::kFatal));
        }
        auto frame = buffered_frame();
        if (!frame.ok()) {
            conversation_->end_with(frame.error());
            return;
        }
        if (!*frame) return;
        conversation_->handle(**frame);
        if (unsent() + output_.size() > kOutputLimit) {
            (void)send(nullptr);
            conversation_->end_if_terminated();
        }
        if (handled % kMessagesPerTurn == 0) Fiber::current()->yield();
    }
}

void Connection::finish() {
    hand_over();
    write_some();
    if (conversation_ && conversation_->replication()) shared_.replication_sessions.fetch_sub(1);
    conversation_.reset();
    long_cancel_key_.reset();
    if (auto session = std::move(session_)) {
        shared_.sessions.fetch_sub(1);
        session->cancel_token().set_listener(nullptr);
        session->set_notification_listener(nullptr);
        session.reset();
        session_charge_ = {};
        return_to_io_thread();
    }
    // A peer that does not read may miss its last error.
    while (unsent() > 0 && !closed_) {
        if (!wait_until_sent(nullptr, Deadline::after(std::chrono::seconds(5)))) break;
    }
    transport_.finish_writing();
    // Closing with unread input would reset the connection, and the peer might lose our last message.
    for (int i = 0; i < 16 && transport_.read(thread_.scratch()).status == IoStatus::kDone; ++i)
        continue;
    close_hard();
}

void Connection::on_token() {
    if (!session_ || finished_) return;
    if (session_->cancel_token().reason() < CancelReason::kIdleInTransactionTimeout) return;
    if (!fiber_running_) {
        start_fiber();
    } else if (output_event_) {
        output_event_->set();
    }
}

void Connection::wake_if_idle() {
    if (conversation_ && !finished_ && !fiber_running_) start_fiber();
}

void Connection::arm_idle_timer() {
    auto limit = session_->idle_timeout();
    if (limit.count() <= 0) return;
    timer_ = thread_.schedule_after(limit, [weak = weak_from_this()] {
        auto self = weak.lock();
        if (!self || self->fiber_running_ || self->finished_) return;
        self->timer_ = 0;
        self->idle_expired_ = true;
        self->thread_.post([self] {
            if (!self->fiber_running_ && !self->finished_) self->start_fiber();
        });
    });
}

void Connection::disarm_timer() {
    if (timer_) thread_.cancel_timer(timer_);
    timer_ = 0;
}

Result<bool> Connection::flush(CancelToken* token, Deadline deadline) {
    return vital([&]() -> Result<bool> {
        return_to_io_thread();
        hand_over();
        const bool is_sent = !closed_ && wait_until_sent(token, deadline);
        if (closed_) return Error(SqlState::kConnectionFailure, "connection to client lost");
        return is_sent;
    });
}

void Connection::return_to_io_thread() {
    Fiber* fiber = Fiber::current();
    if (&fiber->executor() != &thread_) fiber->move_to(thread_);
}

}  // namespace aerolith
