#pragma once

#include <functional>
#include <list>
#include <map>
#include <memory>
#include <shared_mutex>

#include "cluster/rpc/peer_link.h"
#include "cluster/rpc/peer_session.h"
#include "common/assert.h"

namespace aerolith {

/// Implements PeerNetwork over TCP with mutual TLS 1.3, using certificates from the cluster's authority.
///
/// Each pair of nodes has two connections: each node opens one for its own messages and requests, and receives the
/// responses on it. Messages to a peer arrive and start being handled in the order in which they were sent, from any
/// thread. Those sent in one event loop iteration are written together. PeerHandler::called() starts in a fiber on the
/// I/O thread; a handler that computes for long must move to another thread with Fiber::move_to().
///
/// While a peer is not connected, messages to it are dropped and calls fail immediately with 08006. When more than
/// `outbox_bytes` are queued for it, messages are dropped and calls fail with 53000. A call that times out also fails
/// with 08006, and the peer may have executed it. When a peer's incoming connection closes, its running requests are
/// cancelled and PeerHandler::disconnected() is called.
class TlsPeerNetwork final : public PeerNetwork, private PeerSession::Observer {
  public:
    explicit TlsPeerNetwork(PeerNetworkOptions options);
    ~TlsPeerNetwork() override;

    /// Registers the handler of a service. REQUIRES: called before start(); `handler` lives until stop() has returned.
    void serve(PeerService service, PeerHandler& handler);
    /// Sets the peers to connect to, ignoring this node's own entry. May be called while running.
    void set_peers(const AddressBook& peers);
    /// Replaces the pinned keys. A peer whose certificate has another key than the one pinned for its node id is
    /// rejected, and its open connections are closed. May be called while running.
    void pin(const std::map<RaftNode, PublicKey>& keys);
    /// Closes the connections whose keys are no longer accepted; see PeerNetworkOptions::check_enrolled.
    void recheck_keys();
    /// Makes the node also try `address` for a peer that is not connected. An unknown peer appears in introduced().
    void suggest(RaftNode peer, const NodeAddress& address);
    /// Reads the certificate files, and uses them for new connections. After a failure, the old ones stay in use.
    Status load_certificate();
    /// Sends a single request to whichever node listens at a numeric address; see send_single_request(). Returns that node and
    /// its response. Blocks the thread. Fails if this node would reject that peer.
    Result<std::pair<RaftNode, std::string>> call_address(const NodeAddress& address,
                                                          const std::string& request);
    /// Starts listening and connects to the peers.
    Status start();
    /// Fails pending calls with 08006, then cancels incoming requests and waits for them. No handler runs afterwards.
    /// Must not be called on the I/O thread.
    void stop();

    /// Returns the port on which the node listens. REQUIRES: start() has succeeded.
    std::uint16_t port() const {
        DEBUG_ASSERT(port_ != 0);
        return port_;
    }

    void send(RaftNode to, PeerService service, std::string message) override;
    Result<std::string> call(RaftNode to, PeerService service, std::string request,
                             Deadline deadline, CancelToken* cancel = nullptr) override;
    std::vector<Result<std::string>> call_all(PeerService service, std::vector<Request> requests,
                                              Deadline deadline, CancelToken* cancel) override;
    void give_up(RaftNode peer, PeerService service) override;
    bool connected(RaftNode peer) const override;
    bool is_responsive(RaftNode peer) const override;
    void probe(RaftNode peer) override;
    AddressBook introduced() const override;
    std::uint32_t version_of(RaftNode peer) const override;
    void require_version(std::uint32_t version) override {
        shared_.options.min_version->store(version);
    }
    void refuse(const PeerRefusals& nodes) override;
    /// Returns the traffic counters of every peer seen since the start.
    std::map<RaftNode, PeerTraffic> traffic() const;

  private:
    /// Limit on incoming connections that have not completed the handshake.
    static constexpr std::size_t kMaxPendingHandshakes = 128;
    using Links = std::map<RaftNode, std::shared_ptr<PeerLink>>;

    Status listen();
    void accept();
    /// `called` is as for PeerSession.
    void accepted(PeerConnection::Socket socket, RaftNode called = 0);
    /// Ends the oldest unfinished handshake of the host that has the most, so that one host cannot lock out the others.
    void evict_handshake();
    void admitted(PeerSession& session) override;
    void ended(PeerSession& session) override;
    bool called_back(RaftNode node, const std::shared_ptr<PeerConnection>& connection,
                     const std::optional<PublicKey>& key) override;
    void shut_down(Event& done);
    std::shared_ptr<PeerLink> link(RaftNode peer) const;
    Links all_links() const;

    // --- failure_detection.cpp, on the I/O thread
    void watch_connections();
    void probe_now(RaftNode peer);
    void suspected(RaftNode peer) override;

    PeerShared shared_;
    boost::asio::ip::tcp::acceptor acceptor_;
    std::uint16_t port_ = 0;
    bool started_ = false;
    bool stopping_ = false;  // accessed only on the I/O thread

    mutable std::shared_mutex links_mutex_;
    Links links_;
    AddressBook introduced_;

    // Accessed only on the I/O thread.
    std::list<std::shared_ptr<PeerSession>> sessions_;  // oldest first
    std::map<RaftNode, PeerSession*> admitted_;
    std::int64_t intervals_ = 0;
    RaftNode last_pinged_ = shared_.options.self;
};

}  // namespace aerolith
