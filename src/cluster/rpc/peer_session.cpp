#include "cluster/rpc/peer_session.h"

#include "cluster/rpc/remote_error.h"
#include "runtime/fiber.h"

namespace aerolith {

namespace {

NodeAddress remote_address(const PeerConnection::Socket& socket) {
    boost::system::error_code failure;
    auto endpoint = socket.remote_endpoint(failure);
    if (failure) return {"unknown", 0};
    return {endpoint.address().to_string(), endpoint.port()};
}

}  // namespace

PeerSession::PeerSession(PeerShared& shared, Observer& observer, PeerConnection::Socket socket,
                         RaftNode called)
    : shared_(shared),
      observer_(observer),
      called_(called),
      address_(remote_address(socket)),
      connection_(std::make_shared<PeerConnection>(
          shared.io, shared.scratch_span(), shared.tls_context(),
          called ? TlsSide::kClient : TlsSide::kServer, std::move(socket), *this)),
      ends_silently_(called != 0) {}

void PeerSession::start() {
    timer_ = shared_.io.schedule_after(shared_.options.silence, [self = shared_from_this()] {
        self->timer_ = 0;
        if (!self->admitted_) self->end("timed out waiting for the peer");
    });
    connection_->start();
}

void PeerSession::poll(std::int64_t max_silent) {
    if (probe_.poll(connection_->last_contact_nanos(), probe_.silent_intervals() >= max_silent))
        queue(shared_.ping_frame());
    if (probe_.unanswered_intervals() * shared_.options.ping > shared_.options.silence)
        end("timed out waiting for the peer");
}

void PeerSession::watch_link(bool is_down) {
    // Longer than the delay between two attempts to dial, which normally succeed.
    constexpr std::int64_t kPollsPerRequest = 10;
    polls_without_link_ = is_down ? polls_without_link_ + 1 : 0;
    if (is_down && polls_without_link_ % kPollsPerRequest == 0) queue(call_back_frame());
}

void PeerSession::recheck_key() {
    if (node_ == 0) return;
    if (const Status pinned = shared_.check_key(node_, key_); !pinned.ok())
        end(pinned.error().message());
}

void PeerSession::queue(const std::string& frame) {
    PeerCounters::add(counters_->frames_sent, 1);
    connection_->queue(frame);
}

void PeerSession::end(const std::string& why) {
    if (!connection_) return;
    auto self = shared_from_this();
    std::shared_ptr<PeerConnection> connection = std::move(connection_);
    connection->close();
    if (timer_) shared_.io.cancel_timer(timer_);
    timer_ = 0;
    for (auto& [id, running] : requests_) running->cancel.cancel(CancelReason::kUserRequest);
    if (admitted_) {
        disconnect_handlers();
    } else if (!ends_silently_) {
        shared_.report(Severity::kWarning,
                       fmt::format("refused a connection from {}: {}", to_string(address_), why));
    }
    observer_.ended(*this);
}

/// A node that leaves after the handshake has dialled the former address of another, and logs that itself.
void PeerSession::closed(const std::string& why) {
    if (node_ != 0 && why == PeerConnection::kClosedByPeer) ends_silently_ = true;
    end(why);
}

void PeerSession::written(std::size_t bytes) {
    if (counters_) PeerCounters::add(counters_->bytes_sent, bytes);
}

void PeerSession::heard(std::size_t bytes) {
    if (counters_) PeerCounters::add(counters_->bytes_received, bytes);
    const std::int64_t now = connection_->last_contact_nanos();
    if (!admitted_ || now - contact_reported_at_ < kContactIntervalNanos) return;
    contact_reported_at_ = now;
    for (PeerHandler* handler : shared_.handlers)
        if (handler) handler->heard(node_);
}

void PeerSession::disconnect_handlers() {
    for (PeerHandler* handler : shared_.handlers)
        if (handler) handler->disconnected(node_);
}

Status PeerSession::secured(const TlsSubject& peer) {
    connection_->frames().set_limit(1024);  // until Hello has been received
    if (peer.common_name.empty() && called_ == 0) {
        counters_ = std::make_shared<PeerCounters>();
        return {};
    }
    Result<RaftNode> identified = shared_.identify(peer);
    // A new node does not know the nodes that join at the same time. They dial again.
    if (!identified.ok() && identified.error().state() == SqlState::kCannotConnectNow)
        ends_silently_ = true;
    node_ = TRY(std::move(identified));
    key_ = peer.public_key;
    counters_ = shared_.counters_of(node_);
    if (called_ == 0) return {};
    if (node_ != called_)
        return error(SqlState::kProtocolViolation, "the peer presented the certificate of node {}",
                     node_);
    connection_->write(call_back_frame());
    return {};
}

Status PeerSession::received(proto::Envelope& envelope) {
    PeerCounters::add(counters_->frames_received, 1);
    if (!admitted_) {
        if (has_single_request_)
            return Error(SqlState::kProtocolViolation, "the peer sent more than one request");
        if (envelope.has_request() &&
            envelope.request().service() == static_cast<std::uint32_t>(PeerService::kEnrolment))
            return take_single_request(*envelope.mutable_request());
        if (node_ == 0)
            return Error(SqlState::kProtocolViolation, "the peer presented no certificate");
        if (envelope.has_call_back() && called_ == 0) {
            hand_over();
            return {};
        }
        if (!envelope.has_hello())
            return Error(SqlState::kProtocolViolation, "the peer's first message is not Hello");
        return greeted(envelope.hello());
    }
    switch (envelope.body_case()) {
        case proto::Envelope::kMessage:
            return take_message(*envelope.mutable_message());
        case proto::Envelope::kRequest:
            return take_request(*envelope.mutable_request());
        case proto::Envelope::kCancel:
            return take_cancel(envelope.cancel());
        case proto::Envelope::kPing:
            if (connection_->unsent_bytes() <= shared_.options.outbox_bytes)
                queue(shared_.pong_frame(envelope.ping()));
            return {};
        case proto::Envelope::kPong:
            return {};
        case proto::Envelope::kSuspect:
            observer_.suspected(envelope.suspect().node());
            return {};
        default:
            return Error(SqlState::kProtocolViolation, "the peer sent an unexpected message");
    }
}

Status PeerSession::take_single_request(proto::Request& request) {
    if (const auto refusal = shared_.refusal_of(node_)) return refuse(*refusal);
    has_single_request_ = ends_silently_ = true;
    if (node_ == 0) request.mutable_body()->insert(0, connection_->binding());
    return take_request(request);
}

void PeerSession::hand_over() {
    const auto self = shared_from_this();
    ends_silently_ = true;
    if (shared_.refusal_of(node_) || !observer_.called_back(node_, connection_, key_))
        return end("the connection is not needed");
    connection_.reset();
    shared_.io.cancel_timer(std::exchange(timer_, 0));
    observer_.ended(*this);
}

Status PeerSession::greeted(const proto::Hello& hello) {
    if (node_ == shared_.options.self)
        return error(SqlState::kProtocolViolation,
                     "the peer presented a certificate with this node's own number, {}", node_);
    if (Status supported = check_peer_version(hello, shared_.options); !supported.ok()) {
        // The peer fails the same check on this reply, so both nodes log the mismatch.
        connection_->write(encode_frame(make_hello(shared_.options)));
        return supported;
    }
    TRY(check_hello(hello, node_, shared_.options));
    if (Status same = check_replication(hello, shared_.options); !same.ok()) {
        // Reply anyway, because the peer may need to switch to this node's mode.
        connection_->write(encode_frame(make_hello(shared_.options)));
        return same;
    }
    if (const auto refusal = shared_.refusal_of(node_)) return refuse(*refusal);
    if (Result<NodeAddress> address = parse_node_address(hello.address()); address.ok())
        listens_ = std::move(address).value();
    connection_->frames().set_limit(kMaxEnvelopeBytes);
    observer_.admitted(*this);
    admitted_ = true;
    // Sent last, so that a peer that receives it knows it has been admitted.
    connection_->write(encode_frame(make_hello(shared_.options)));
    return {};
}

/// A rejected peer keeps reconnecting, so the rejection is logged only once.
Error PeerSession::refuse(PeerRefusal why) {
    connection_->write(encode_frame(make_refusal(shared_.options, why)));
    ends_silently_ = !shared_.refusals_reported.insert(node_).second;
    return error(SqlState::kInsufficientPrivilege, "node {} {}", node_, reason_of(why));
}

Status PeerSession::take_message(proto::Message& message) {
    // Ignore unknown services, which a newer version may have added.
    PeerHandler* handler = shared_.handler(message.service());
    if (!handler) return {};
    if (message.body().size() >
        shared_.limits(static_cast<PeerService>(message.service())).request_bytes)
        return Error(SqlState::kProtocolViolation, "the peer sent a message that is too long");
    handler->received(node_, message.body());
    return {};
}

Status PeerSession::take_request(proto::Request& request) {
    PeerHandler* handler = shared_.handler(request.service());
    if (!handler) {
        answer(request.id(),
               error(SqlState::kFeatureNotSupported, "node {} does not serve requests of kind {}",
                     shared_.options.self, request.service()));
        return {};
    }
    if (requests_.contains(request.id()))
        return Error(SqlState::kProtocolViolation, "the peer reused a request id");
    const auto service = static_cast<PeerService>(request.service());
    const PeerLimits limits = shared_.limits(service);
    const std::size_t bytes = request.body().size();
    if (bytes > limits.request_bytes) {
        answer(request.id(),
               error(SqlState::kProgramLimitExceeded,
                     "a request of {} bytes to node {} is too long", bytes, shared_.options.self));
        return {};
    }
    if (!shared_.running_requests.begin(node_, service, bytes, limits)) {
        answer(request.id(), error(SqlState::kInsufficientResources,
                                   "node {} has too many concurrent requests from node {}",
                                   shared_.options.self, node_));
        return {};
    }
    auto running = std::make_shared<Running>();
    requests_.emplace(request.id(), running);
    if (request.timeout_micros() > 0) arm_timeout(*running, request.timeout_micros());
    run(request.id(), service, *handler, std::move(*request.mutable_body()), std::move(running));
    return {};
}

void PeerSession::arm_timeout(Running& running, std::uint64_t micros) {
    // The caller normally cancels at its deadline. This timer covers a caller that does not.
    constexpr std::chrono::microseconds kGrace = std::chrono::milliseconds(500);
    constexpr std::uint64_t kMaxMicros = std::uint64_t{1} << 42;
    std::chrono::microseconds delay(std::min(micros, kMaxMicros));
    running.timer = shared_.io.schedule_after(delay + kGrace, [kept = running.shared_from_this()] {
        kept->timer = 0;
        kept->cancel.cancel(CancelReason::kUserRequest);
    });
}

void PeerSession::run(std::uint64_t id, PeerService service, PeerHandler& handler,
                      std::string request, std::shared_ptr<Running> running) {
    auto body = [self = shared_from_this(), id, service, &handler, request = std::move(request),
                 running = std::move(running)] {
        PeerShared& shared = self->shared_;
        Result<std::string> outcome = handler.called(self->node_, request, running->cancel);
        if (&Fiber::current()->executor() != &shared.io) Fiber::current()->move_to(shared.io);
        if (running->timer) shared.io.cancel_timer(running->timer);
        self->requests_.erase(id);
        self->answer(id, std::move(outcome));
        shared.running_requests.end(self->node_, service, request.size());
        if (shared.running_requests.empty() && shared.requests_done) shared.requests_done();
    };
    Fiber::start_here(shared_.io, std::move(body));
}

void PeerSession::answer(std::uint64_t id, Result<std::string> outcome) {
    if (!connection_) return;
    if (outcome.ok() && outcome->size() > kMaxPeerBodyBytes)
        outcome = error(SqlState::kProgramLimitExceeded,
                        "a response of {} bytes to another node is too long", outcome->size());
    proto::Envelope envelope;
    proto::Response& response = *envelope.mutable_response();
    response.set_id(id);
    if (outcome.ok()) {
        response.set_body(std::move(*outcome));
    } else {
        *response.mutable_failure() = encode_remote_error(outcome.error());
    }
    shared_.options.before_send();
    queue(encode_frame(envelope));
    if (connection_->unsent_bytes() > kMaxUnsentBytes) end("the peer is not reading its responses");
}

Status PeerSession::take_cancel(const proto::Cancel& cancel) {
    auto found = requests_.find(cancel.id());
    if (found == requests_.end()) return {};  // answered meanwhile
    if (cancel.reason() == 0 ||
        cancel.reason() > static_cast<std::uint32_t>(CancelReason::kShutdown))
        return Error(SqlState::kProtocolViolation,
                     "the peer cancelled a request with an unknown reason code");
    // Hold a reference, because cancelling may end the request.
    std::shared_ptr<Running> running = found->second;
    running->cancel.cancel(static_cast<CancelReason>(cancel.reason()));
    return {};
}

}  // namespace aerolith
