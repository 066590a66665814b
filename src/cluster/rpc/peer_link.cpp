#include "cluster/rpc/peer_link.h"

#include <algorithm>
#include <boost/asio/connect.hpp>

#include "cluster/rpc/remote_error.h"
#include "common/assert.h"
#include "common/mutex_held.h"
#include "runtime/wall_clock.h"

namespace aerolith {

PeerLink::PeerLink(PeerShared& shared, RaftNode peer, NodeAddress address)
    : shared_(shared),
      peer_(peer),
      counters_(shared.counters_of(peer)),
      address_(std::move(address)),
      resolver_(shared.io.io()),
      delay_(shared.options.redial_min) {}

void PeerLink::start() {
    started_ = true;
    dial_again();
}

void PeerLink::stop() {
    stopped_ = true;
    lose("this node is disconnecting");
}

void PeerLink::move_to(NodeAddress address) {
    if (address == address_) return;
    const bool has_reached_it = is_adopted_ || dials_suggested_;
    if (is_secured_ && !has_reached_it) lose("the peer has another address now");
    address_ = std::move(address);
    dials_suggested_ = false;
    dial_again();
}

void PeerLink::suggest(NodeAddress address) {
    if (address == address_ || address == suggested_ || is_secured_) return;
    suggested_ = std::move(address);
    dials_suggested_ = true;
    dial_again();
}

void PeerLink::dial_again() {
    if (!started_ || stopped_ || is_secured_) return;
    abort_dialling();
    dial();
}

bool PeerLink::adopt(const std::shared_ptr<PeerConnection>& connection,
                     const std::optional<PublicKey>& key) {
    if (stopped_ || is_secured_) return false;
    abort_dialling();
    probe_ = {};
    probe_.request();
    connection_ = connection;
    key_ = key;
    is_secured_ = is_adopted_ = true;
    connection_->set_owner(*this);
    connection_->frames().set_limit(kMaxEnvelopeBytes);
    connection_->write(encode_frame(make_hello(shared_.options)));
    return true;
}

void PeerLink::call_back() {
    boost::system::error_code failure;
    const Tcp::endpoint peer = connection_->socket().remote_endpoint(failure);
    if (failure || is_adopted_) return;
    if (calling_back_) calling_back_->close(failure);
    calling_back_ = std::make_shared<Tcp::socket>(shared_.io.io());
    calling_back_->async_connect(peer, [self = shared_from_this(), socket = calling_back_](
                                           const boost::system::error_code& failed) {
        if (failed || self->stopped_ || !socket->is_open()) return;
        self->shared_.calling_back(self->peer_, std::move(*socket));
    });
}

void PeerLink::dial() {
    const NodeAddress& address = dialled_address();
    std::uint64_t attempt = ++attempt_;
    probe_ = {};
    probe_.request();  // so that poll() limits the time of the attempt
    std::string port = std::to_string(address.port);
    boost::system::error_code not_numeric;
    auto endpoints = resolver_.resolve(address.host, port,
                                       Tcp::resolver::numeric_host | Tcp::resolver::numeric_service,
                                       not_numeric);
    if (!not_numeric) return resolved(endpoints, attempt);
    resolver_.async_resolve(
        address.host, port, Tcp::resolver::numeric_service,
        [self = shared_from_this(), attempt](const boost::system::error_code& failure,
                                             const Tcp::resolver::results_type& found) {
            if (failure) return self->dialled(failure, attempt);
            self->resolved(found, attempt);
        });
}

void PeerLink::resolved(const Tcp::resolver::results_type& endpoints, std::uint64_t attempt) {
    if (attempt != attempt_) return;
    auto socket = std::make_shared<Tcp::socket>(shared_.io.io());
    dialling_ = socket;
    boost::asio::async_connect(*socket, endpoints,
                               [self = shared_from_this(), socket, attempt](
                                   const boost::system::error_code& failure, const Tcp::endpoint&) {
                                   self->dialled(failure, attempt);
                               });
}

void PeerLink::dialled(const boost::system::error_code& failure, std::uint64_t attempt) {
    if (attempt != attempt_) return;
    if (failure) return lose(failure.message());
    connection_ =
        std::make_shared<PeerConnection>(shared_.io, shared_.scratch_span(), shared_.tls_context(),
                                         TlsSide::kClient, std::move(*dialling_), *this);
    dialling_.reset();
    connection_->start();
}

bool PeerLink::poll() {
    // One-way messages get no response that would show a broken connection.
    constexpr std::size_t kMaxUnconfirmedFrames = 20;
    const PeerNetworkOptions& options = shared_.options;
    if (stopped_ || timer_) return false;
    std::unique_lock lock(mutex_);
    const bool is_open = open_ != nullptr;
    const bool pings =
        probe_.poll(is_open ? connection_->last_contact_nanos() : 0,
                    !calls_.empty() || frames_since_contact_ >= kMaxUnconfirmedFrames);
    if (probe_.silent_intervals() == 0) frames_since_contact_ = 0;
    lock.unlock();
    if (pings) send_control(shared_.ping_frame());
    const auto unanswered = probe_.unanswered_intervals() * options.ping;
    is_overdue_ = is_open && unanswered >= options.suspicion;
    if (unanswered > options.silence) lose("the peer is not responding");
    return is_overdue_ && !std::exchange(is_reported_, true);
}

void PeerLink::recheck_key() {
    if (stopped_ || !is_secured_) return;
    if (const Status pinned = shared_.check_key(peer_, key_); !pinned.ok())
        lose(pinned.error().message());
}

void PeerLink::report_suspect(RaftNode node) {
    proto::Envelope envelope;
    envelope.mutable_suspect()->set_node(node);
    send_control(encode_frame(envelope));
}

void PeerLink::send_control(std::string frame) {
    {
        std::lock_guard lock(mutex_);
        if (!open_ || !push(std::move(frame))) return;
    }
    post_flush();
}

void PeerLink::abort_dialling() {
    attempt_++;
    if (timer_) shared_.io.cancel_timer(timer_);
    timer_ = 0;
    resolver_.cancel();
    boost::system::error_code ignored;
    for (auto* socket : {&dialling_, &calling_back_}) {
        if (*socket) (*socket)->close(ignored);
        socket->reset();
    }
    if (connection_) connection_->close();
    connection_.reset();
    is_secured_ = is_adopted_ = false;
}

void PeerLink::lose(const std::string& why) {
    constexpr std::size_t kMaxReported = 8;
    bool was_connected = connected();
    fail_calls();
    abort_dialling();
    if (stopped_) return;
    const std::string problem = fmt::format("{}: {}", to_string(dialled_address()), why);
    if (reported_.size() > kMaxReported) reported_.clear();
    if (reported_.insert(problem).second)
        shared_.report(Severity::kWarning, fmt::format("{} node {} at {}",
                                                       was_connected ? "lost the connection to"
                                                                     : "could not connect to",
                                                       peer_, problem));
    if (!was_connected && suggested_) dials_suggested_ = !dials_suggested_;
    timer_ = shared_.io.schedule_after(delay_, [self = shared_from_this()] {
        self->timer_ = 0;
        self->dial();
    });
    delay_ = std::min<std::chrono::nanoseconds>(delay_ * 2, shared_.options.redial_max);
}

void PeerLink::fail_calls() {
    Calls calls;
    {
        std::lock_guard lock(mutex_);
        open_ = nullptr;
        outbox_.clear();
        queued_bytes_ = 0;
        calls.swap(calls_);
    }
    fail(std::move(calls), "lost the connection to");
}

void PeerLink::fail(Calls calls, std::string_view why) {
    for (auto& [id, call] : calls) {
        call->answer = error(SqlState::kConnectionFailure, "{} node {}", why, peer_);
        call->answered.set();
    }
}

void PeerLink::give_up(PeerService service) {
    Calls calls;
    {
        std::lock_guard lock(mutex_);
        for (auto each = calls_.begin(); each != calls_.end();) {
            auto next = std::next(each);
            if (each->second->service == service) calls.insert(calls_.extract(each));
            each = next;
        }
    }
    for (const auto& [id, call] : calls) send_cancel(id, CancelReason::kUserRequest);
    fail(std::move(calls), "stopped waiting for a response from");
}

Status PeerLink::secured(const TlsSubject& peer) {
    RaftNode node = TRY(shared_.identify(peer));
    key_ = peer.public_key;
    is_secured_ = true;
    if (node != peer_)
        return error(SqlState::kProtocolViolation, "the peer presented the certificate of node {}",
                     node);
    connection_->write(encode_frame(make_hello(shared_.options)));
    return {};
}

Status PeerLink::received(proto::Envelope& envelope) {
    PeerCounters::add(counters_->frames_received, 1);
    if (!connected()) {
        if (!envelope.has_hello())
            return Error(SqlState::kProtocolViolation, "the peer's first message is not Hello");
        return greeted(envelope.hello());
    }
    switch (envelope.body_case()) {
        case proto::Envelope::kResponse:
            answered(*envelope.mutable_response());
            return {};
        case proto::Envelope::kPing:
            answer_ping(envelope.ping());
            return {};
        case proto::Envelope::kCallBack:
            call_back();
            return {};
        case proto::Envelope::kPong:
            ponged(envelope.pong());
            return {};
        default:
            return Error(SqlState::kProtocolViolation,
                         "the peer sent an unexpected message instead of a response");
    }
}

// A peer that reads its input sees from the queued frames that this node is alive.
void PeerLink::answer_ping(const proto::Ping& ping) {
    std::string pong = shared_.pong_frame(ping);
    if (const std::lock_guard lock(mutex_); !has_room(pong)) return;
    send_control(std::move(pong));
}

void PeerLink::ponged(const proto::Pong& pong) {
    const std::int64_t now = shared_.io.clock().monotonic_nanos();
    counters_->round_trip_micros =
        (static_cast<std::uint64_t>(now) - pong.ping_sent_nanos()) / 1000;
    wall_clock().observe_peer(peer_, static_cast<std::int64_t>(pong.wall_nanos()),
                              static_cast<std::int64_t>(pong.ping_sent_nanos()), now);
}

Status PeerLink::greeted(const proto::Hello& hello) {
    TRY(check_peer_version(hello, shared_.options));
    TRY(check_hello(hello, peer_, shared_.options));
    TRY(check_replication(hello, shared_.options));
    if (hello.refusal() == static_cast<std::uint32_t>(PeerRefusal::kRemoved))
        shared_.options.on_removed(peer_);
    if (hello.refusal() != 0)
        return error(SqlState::kInsufficientPrivilege, "the peer reports that this node {}",
                     reason_of(static_cast<PeerRefusal>(std::min(hello.refusal(), 255u))));
    version_.store(hello.version_max());
    delay_ = shared_.options.redial_min;
    reported_.clear();
    {
        std::lock_guard lock(mutex_);
        open_ = connection_.get();
    }
    // So that the node has compared clocks before it can win an election
    send_control(shared_.ping_frame());
    for (PeerHandler* handler : shared_.handlers)
        if (handler) handler->link_opened(peer_);
    shared_.report(Severity::kLog,
                   is_adopted_ ? fmt::format("connected to node {}, which has called back", peer_)
                               : fmt::format("connected to node {} at {}", peer_,
                                             to_string(dialled_address())));
    return {};
}

void PeerLink::answered(proto::Response& response) {
    std::shared_ptr<Call> call = discard(response.id());
    if (!call) return;  // the caller has stopped waiting
    if (const std::size_t bytes = response.ByteSizeLong();
        bytes > shared_.limits(call->service).response_bytes + kEnvelopeOverhead) {
        call->answer = error(SqlState::kProgramLimitExceeded,
                             "a response of {} bytes from node {} is too long", bytes, peer_);
    } else if (response.has_failure()) {
        call->answer = decode_remote_error(response.failure());
    } else {
        call->answer = std::move(*response.mutable_body());
    }
    call->answered.set();
}

void PeerLink::heard(std::size_t bytes) {
    PeerCounters::add(counters_->bytes_received, bytes);
    is_reported_ = false;
    is_overdue_.store(false, std::memory_order_relaxed);
}

void PeerLink::written(std::size_t bytes) {
    PeerCounters::add(counters_->bytes_sent, bytes);
    std::lock_guard lock(mutex_);
    // Hello was never in the outbox.
    queued_bytes_ -= std::min(queued_bytes_, bytes);
}

void PeerLink::flush() {
    std::string frames;
    {
        std::lock_guard lock(mutex_);
        flush_posted_ = false;
        frames.swap(outbox_);
    }
    if (connection_ && !frames.empty()) connection_->write(frames);
}

void PeerLink::enqueue(std::string frame) {
    DEBUG_ASSERT(is_held(mutex_));
    DEBUG_ASSERT(open_);
    PeerCounters::add(counters_->frames_sent, 1);
    ++frames_since_contact_;
    queued_bytes_ += frame.size();
    if (outbox_.empty()) {
        outbox_ = std::move(frame);
    } else {
        outbox_ += frame;
    }
}

bool PeerLink::write_outbox() {
    DEBUG_ASSERT(is_held(mutex_));
    if (outbox_.empty() || flush_posted_) return false;
    if (queued_bytes_ == outbox_.size()) {
        if (const std::optional<std::size_t> sent = open_->write_directly(outbox_)) {
            PeerCounters::add(counters_->bytes_sent, *sent);
            queued_bytes_ -= *sent;
            outbox_.clear();
            return false;
        }
    }
    flush_posted_ = true;
    return true;
}

bool PeerLink::push(std::string frame) {
    enqueue(std::move(frame));
    return write_outbox();
}

void PeerLink::send_queued() {
    {
        std::lock_guard lock(mutex_);
        if (!write_outbox()) return;
    }
    post_flush();
}

void PeerLink::post_flush() {
    shared_.io.post([self = shared_from_this()] { self->flush(); });
}

bool PeerLink::has_room(const std::string& frame) const {
    DEBUG_ASSERT(is_held(mutex_));
    // An empty queue accepts one frame of any size.
    return queued_bytes_ == 0 || queued_bytes_ + frame.size() <= shared_.options.outbox_bytes;
}

bool PeerLink::connected() const {
    std::lock_guard lock(mutex_);
    return open_ != nullptr;
}

void PeerLink::send(PeerService service, std::string message) {
    if (message.size() > kMaxPeerBodyBytes || !connected()) return;
    proto::Envelope envelope;
    envelope.mutable_message()->set_service(static_cast<std::uint32_t>(service));
    envelope.mutable_message()->set_body(std::move(message));
    std::string frame = encode_frame(envelope);
    {
        std::lock_guard lock(mutex_);
        if (!open_ || !has_room(frame) || !push(std::move(frame))) return;
    }
    post_flush();
}

Error PeerLink::not_connected() const {
    return error(SqlState::kConnectionFailure, "node {} is not connected", peer_);
}

Result<std::shared_ptr<PeerLink::Call>> PeerLink::queue_request(PeerService service,
                                                                std::string request,
                                                                Deadline deadline) {
    if (request.size() > kMaxPeerBodyBytes)
        return error(SqlState::kProgramLimitExceeded,
                     "a request of {} bytes to another node is too long", request.size());
    if (!connected()) return not_connected();
    proto::Envelope envelope;
    proto::Request& body = *envelope.mutable_request();
    body.set_service(static_cast<std::uint32_t>(service));
    body.set_body(std::move(request));
    if (!deadline.is_never()) {
        std::int64_t left = deadline.nanos - current_clock().monotonic_nanos();
        body.set_timeout_micros(static_cast<std::uint64_t>(std::max<std::int64_t>(left / 1000, 1)));
    }
    auto call = std::make_shared<Call>();
    call->service = service;
    call->id = next_call_.fetch_add(1);
    body.set_id(call->id);
    std::string frame = encode_frame(envelope);
    std::lock_guard lock(mutex_);
    if (!open_) return not_connected();
    if (!has_room(frame))
        return error(SqlState::kInsufficientResources, "the send queue to node {} is full", peer_);
    calls_.emplace(call->id, call);
    enqueue(std::move(frame));
    return call;
}

Result<std::string> PeerLink::await_response(Call& call, Deadline deadline, CancelToken* cancel) {
    WaitResult waited = wait(call.answered, deadline, cancel);
    if (waited == WaitResult::kCancelled) {
        send_cancel(call.id, cancel->reason());
        waited = wait(call.answered, deadline);
    }
    if (waited == WaitResult::kTimeout) {
        if (discard(call.id)) {
            send_cancel(call.id, CancelReason::kUserRequest);
            return error(SqlState::kConnectionFailure, "node {} did not answer in time", peer_);
        }
        wait_uninterrupted(call.answered);
    }
    return std::move(call.answer);
}

void PeerLink::send_cancel(std::uint64_t id, CancelReason reason) {
    proto::Envelope envelope;
    envelope.mutable_cancel()->set_id(id);
    envelope.mutable_cancel()->set_reason(static_cast<std::uint32_t>(reason));
    send_control(encode_frame(envelope));
}

std::shared_ptr<PeerLink::Call> PeerLink::discard(std::uint64_t id) {
    std::lock_guard lock(mutex_);
    auto found = calls_.extract(id);
    return found.empty() ? nullptr : std::move(found.mapped());
}

}  // namespace aerolith
