#include "cluster/rpc/tls_peer_network.h"

#include <poll.h>

#include <boost/asio/ip/v6_only.hpp>

#include "cluster/rpc/single_call.h"
#include "common/assert.h"
#include "common/statement_meter.h"
#include "runtime/fiber.h"

namespace aerolith {

constexpr int kPeerBacklog = 256;

TlsPeerNetwork::TlsPeerNetwork(PeerNetworkOptions options)
    : shared_(std::move(options)), acceptor_(shared_.io.io()) {
    shared_.calling_back = [this](RaftNode peer, PeerConnection::Socket socket) {
        accepted(std::move(socket), peer);
    };
}

TlsPeerNetwork::~TlsPeerNetwork() {
    stop();
}

void TlsPeerNetwork::serve(PeerService service, PeerHandler& handler) {
    ASSERT(!started_);
    shared_.handlers.at(static_cast<std::size_t>(service)) = &handler;
}

void TlsPeerNetwork::set_peers(const AddressBook& peers) {
    std::unique_lock lock(links_mutex_);
    Links next;
    for (const auto& [node, address] : peers) {
        if (node == shared_.options.self) continue;
        auto known = links_.find(node);
        if (known != links_.end()) {
            shared_.io.post([link = known->second, moved = address] { link->move_to(moved); });
            next.insert(links_.extract(known));
            continue;
        }
        auto link = std::make_shared<PeerLink>(shared_, node, address);
        next.emplace(node, link);
        if (started_) shared_.io.post([link] { link->start(); });
    }
    for (auto& [node, link] : links_) shared_.io.post([gone = link] { gone->stop(); });
    links_ = std::move(next);
}

void TlsPeerNetwork::pin(const std::map<RaftNode, PublicKey>& keys) {
    {
        std::lock_guard lock(shared_.refusals_mutex);
        shared_.pinned_keys = keys;
    }
    recheck_keys();
}

void TlsPeerNetwork::recheck_keys() {
    std::shared_lock lock(links_mutex_);
    if (!started_) return;
    shared_.io.post([this] {
        for (const auto& [node, link] : all_links()) link->recheck_key();
        const auto sessions = sessions_;  // a session that ends erases itself
        for (const auto& session : sessions) session->recheck_key();
    });
}

void TlsPeerNetwork::suggest(RaftNode peer, const NodeAddress& address) {
    std::unique_lock lock(links_mutex_);
    if (const auto known = links_.find(peer); known != links_.end())
        shared_.io.post([link = known->second, address] { link->suggest(address); });
    else if (peer != shared_.options.self)
        introduced_[peer] = address;
}

Status TlsPeerNetwork::load_certificate() {
    const PeerNetworkOptions& options = shared_.options;
    std::shared_ptr<TlsContext> loaded =
        TRY(options.authority_file.empty()
                ? TlsContext::unverified(TlsSide::kServer)
                : TlsContext::load_mutual(options.authority_file, options.certificate_file,
                                          options.key_file, options.key_pem));
    std::lock_guard lock(shared_.refusals_mutex);
    shared_.tls = std::move(loaded);
    return {};
}

Result<std::pair<RaftNode, std::string>> TlsPeerNetwork::call_address(const NodeAddress& address,
                                                                      const std::string& request) {
    RaftNode node = 0;
    const auto ask = [&](const TlsSession& tls) -> Result<std::string> {
        node = TRY(shared_.identify(tls.peer()));
        if (const auto refusal = shared_.refusal_of(node))
            return error(SqlState::kInsufficientPrivilege, "node {} {}", node, reason_of(*refusal));
        return request;
    };
    std::string response = TRY(send_single_request(shared_.tls_context(), address, ask));
    return std::pair(node, std::move(response));
}

Status TlsPeerNetwork::start() {
    TRY(load_certificate());
    TRY(listen());
    std::unique_lock lock(links_mutex_);
    started_ = true;
    accept();
    for (auto& [node, link] : links_) shared_.io.post([link = link] { link->start(); });
    shared_.io.post([this] { watch_connections(); });
    shared_.io.start();
    return {};
}

Status TlsPeerNetwork::listen() {
    using Tcp = boost::asio::ip::tcp;
    const NodeAddress address = shared_.options.bind.value_or(shared_.options.listen);
    boost::system::error_code failure;
    Tcp::endpoint endpoint(Tcp::v6(), address.port);
    if (address.host != "*") {
        const auto found =
            Tcp::resolver(shared_.io.io())
                .resolve(address.host, std::to_string(address.port),
                         Tcp::resolver::passive | Tcp::resolver::numeric_service, failure);
        if (!failure) endpoint = *found.begin();
        if (!failure) acceptor_.open(endpoint.protocol(), failure);
    } else if (acceptor_.open(Tcp::v6(), failure); !failure) {
        acceptor_.set_option(boost::asio::ip::v6_only(false), failure);
    } else {
        endpoint = {Tcp::v4(), address.port};
        acceptor_.open(Tcp::v4(), failure);
    }
    if (!failure) acceptor_.set_option(boost::asio::socket_base::reuse_address(true), failure);
    if (!failure) acceptor_.bind(endpoint, failure);
    if (!failure) acceptor_.listen(kPeerBacklog, failure);
    if (!failure) acceptor_.non_blocking(true, failure);
    if (failure)
        return error(SqlState::kSystemError, "could not listen for other nodes on {}: {}",
                     to_string(address), failure.message());
    port_ = acceptor_.local_endpoint().port();
    return {};
}

void TlsPeerNetwork::accept() {
    acceptor_.async_accept(
        [this](const boost::system::error_code& failure, PeerConnection::Socket socket) {
            if (stopping_) return;
            if (!failure) {
                accepted(std::move(socket));
                // With one connection per turn of a busy event loop, peers could time out and redial faster than
                // the backlog shrinks.
                boost::system::error_code none_left;
                for (int i = 0; i < kPeerBacklog && !none_left; ++i)
                    if (auto next = acceptor_.accept(none_left); !none_left)
                        accepted(std::move(next));
                return accept();
            }
            // Most likely out of file descriptors. Retry after some connections have closed.
            shared_.io.schedule_after(std::chrono::milliseconds(100), [this] {
                if (!stopping_) accept();
            });
        });
}

void TlsPeerNetwork::accepted(PeerConnection::Socket socket, RaftNode called) {
    // A handshake is expensive, and useless if the peer has already given up.
    if (pollfd closed{socket.native_handle(), POLLRDHUP, 0}; ::poll(&closed, 1, 0) > 0) return;
    PeerSession::Observer& observer = *this;
    auto session = std::make_shared<PeerSession>(shared_, observer, std::move(socket), called);
    sessions_.push_back(session);
    session->start();
    if (sessions_.size() - admitted_.size() > kMaxPendingHandshakes) evict_handshake();
}

void TlsPeerNetwork::evict_handshake() {
    std::map<std::string_view, std::size_t> pending;
    for (const auto& session : sessions_) pending[session->host()] += !session->is_admitted();
    const auto share = [&](const std::shared_ptr<PeerSession>& session) {
        return session->is_admitted() ? 0 : pending[session->host()];
    };
    const std::shared_ptr<PeerSession> evicted = *std::ranges::max_element(sessions_, {}, share);
    evicted->end_silently();
}

void TlsPeerNetwork::admitted(PeerSession& session) {
    auto earlier = admitted_.find(session.node());
    if (earlier != admitted_.end()) earlier->second->end("the peer has opened a new connection");
    admitted_[session.node()] = &session;
    if (!session.listens()) return;
    std::unique_lock lock(links_mutex_);
    introduced_[session.node()] = *session.listens();
}

void TlsPeerNetwork::ended(PeerSession& session) {
    auto found = admitted_.find(session.node());
    if (found != admitted_.end() && found->second == &session) admitted_.erase(found);
    std::erase_if(sessions_, [&](const auto& each) { return each.get() == &session; });
}

bool TlsPeerNetwork::called_back(RaftNode node, const std::shared_ptr<PeerConnection>& connection,
                                 const std::optional<PublicKey>& key) {
    const auto way = link(node);
    return way && way->adopt(connection, key);
}

void TlsPeerNetwork::stop() {
    {
        std::unique_lock lock(links_mutex_);
        if (!started_) return;
        started_ = false;
    }
    Event done;
    shared_.io.post([this, &done] { shut_down(done); });
    wait_uninterrupted(done);
    shared_.io.stop();
}

void TlsPeerNetwork::shut_down(Event& done) {
    stopping_ = true;
    boost::system::error_code ignored;
    acceptor_.close(ignored);
    for (const auto& [node, link] : all_links()) link->stop();
    std::vector<std::shared_ptr<PeerSession>> sessions(sessions_.begin(), sessions_.end());
    for (auto& session : sessions) session->end("this node is disconnecting");
    shared_.requests_done = [&done] { done.set(); };
    if (shared_.running_requests.empty()) done.set();
}

std::shared_ptr<PeerLink> TlsPeerNetwork::link(RaftNode peer) const {
    std::shared_lock lock(links_mutex_);
    auto found = links_.find(peer);
    return found == links_.end() ? nullptr : found->second;
}

TlsPeerNetwork::Links TlsPeerNetwork::all_links() const {
    std::shared_lock lock(links_mutex_);
    return links_;
}

void TlsPeerNetwork::send(RaftNode to, PeerService service, std::string message) {
    if (auto way = link(to)) way->send(service, std::move(message));
}

static Error unknown_address(RaftNode node) {
    return error(SqlState::kConnectionFailure,
                 "could not contact node {}: its address is not known", node);
}

/// Lets the other ready sessions of this event loop queue their requests, so that one write sends them all.
static void yield_to_other_callers() {
    Fiber* fiber = Fiber::current();
    if (fiber && dynamic_cast<IoExecutor*>(&fiber->executor())) fiber->yield();
}

static void count_round_trip() {
    if (const StatementUse* use = StatementMeter::running_use())
        use->round_trips.fetch_add(1, std::memory_order_relaxed);
}

Result<std::string> TlsPeerNetwork::call(RaftNode to, PeerService service, std::string request,
                                         Deadline deadline, CancelToken* cancel) {
    const std::shared_ptr<PeerLink> way = link(to);
    if (!way) return unknown_address(to);
    shared_.options.before_send();
    const auto call = TRY(way->queue_request(service, std::move(request), deadline));
    count_round_trip();
    yield_to_other_callers();
    way->send_queued();
    return way->await_response(*call, deadline, cancel);
}

std::vector<Result<std::string>> TlsPeerNetwork::call_all(PeerService service,
                                                          std::vector<Request> requests,
                                                          Deadline deadline, CancelToken* cancel) {
    using Sent = Result<std::shared_ptr<PeerLink::Call>>;
    shared_.options.before_send();
    std::vector<std::pair<std::shared_ptr<PeerLink>, Sent>> calls;
    for (Request& request : requests) {
        const std::shared_ptr<PeerLink> way = link(request.to);
        calls.emplace_back(way, way ? way->queue_request(service, std::move(request.body), deadline)
                                    : Sent(unknown_address(request.to)));
    }
    count_round_trip();
    yield_to_other_callers();
    for (const auto& [way, sent] : calls)
        if (way) way->send_queued();
    std::vector<Result<std::string>> responses;
    responses.reserve(calls.size());
    for (auto& [way, sent] : calls)
        responses.push_back(sent.ok() ? way->await_response(**sent, deadline, cancel)
                                      : Result<std::string>(sent.take_error()));
    return responses;
}

std::uint32_t TlsPeerNetwork::version_of(RaftNode peer) const {
    const auto way = link(peer);
    return way && way->connected() ? way->version() : 0;
}

AddressBook TlsPeerNetwork::introduced() const {
    std::shared_lock lock(links_mutex_);
    return introduced_;
}

void TlsPeerNetwork::refuse(const PeerRefusals& nodes) {
    {
        std::lock_guard lock(shared_.refusals_mutex);
        if (shared_.refusals == nodes) return;
        shared_.refusals = nodes;
    }
    std::shared_lock lock(links_mutex_);
    if (!started_) return;
    shared_.io.post([this, nodes] {
        shared_.refusals_reported.clear();
        for (const auto& [node, why] : nodes) {
            const auto found = admitted_.find(node);
            if (found == admitted_.end()) continue;
            shared_.report(
                Severity::kWarning,
                fmt::format("rejecting all messages from node {}: it {}", node, reason_of(why)));
            found->second->end("the peer is rejected");
        }
    });
}

std::map<RaftNode, PeerTraffic> TlsPeerNetwork::traffic() const {
    std::lock_guard lock(shared_.counters_mutex);
    std::map<RaftNode, PeerTraffic> traffic;
    for (const auto& [node, counters] : shared_.counters) traffic[node] = counters->read();
    return traffic;
}

void TlsPeerNetwork::give_up(RaftNode peer, PeerService service) {
    if (auto way = link(peer)) way->give_up(service);
}

bool TlsPeerNetwork::connected(RaftNode peer) const {
    auto way = link(peer);
    return way && way->connected();
}

}  // namespace aerolith
