#pragma once

#include <memory>
#include <optional>
#include <unordered_map>

#include "cluster/rpc/connection_probe.h"
#include "cluster/rpc/peer_connection.h"
#include "cluster/rpc/peer_shared.h"

namespace aerolith {

/// An incoming connection from a peer. Dispatches its messages and requests, and sends the responses. Used only on the
/// I/O thread.
///
/// In place of Hello, the caller may send a single request for PeerService::kEnrolment. If it has no certificate, the
/// handler gets the node number 0, and the request is preceded by the connection's TlsSession::exported_binding().
class PeerSession final : public PeerConnection::Owner,
                          public std::enable_shared_from_this<PeerSession> {
  public:
    /// Owns the sessions and is notified of their start and end.
    class Observer {
      public:
        virtual ~Observer() = default;
        /// Called when the peer has been authenticated. Replaces any earlier session of the same node.
        virtual void admitted(PeerSession& session) = 0;
        virtual void ended(PeerSession& session) = 0;
        /// Called when the peer reports that `node` has not answered a ping.
        virtual void suspected(RaftNode node) = 0;
        /// Offers a connection that `node` has opened for this node's link to it. Returns whether the link took it.
        virtual bool called_back(RaftNode node, const std::shared_ptr<PeerConnection>& connection,
                                 const std::optional<PublicKey>& key) = 0;
    };

    /// `called` is not 0 if this node has opened the connection at the request of that peer.
    PeerSession(PeerShared& shared, Observer& observer, PeerConnection::Socket socket,
                RaftNode called = 0);

    void start();
    /// Closes the session as if the peer had disconnected.
    void end(const std::string& why);
    /// Like end(), but logs nothing.
    void end_silently() {
        ends_silently_ = true;
        end({});
    }
    /// Ends the session if another key than the peer's has been pinned since the handshake.
    void recheck_key();

    /// Pings the peer if that was requested, or after `max_silent` calls in which nothing has arrived. Ends the session
    /// if the peer has stopped answering. Call it once per PeerNetworkOptions::ping. REQUIRES: the peer is admitted.
    void poll(std::int64_t max_silent);
    void request_ping() { probe_.request(); }
    /// Asks the peer to call back if this node's link to it has been down for some calls. Call it with poll().
    void watch_link(bool is_down);

    /// Returns the peer's node id, or 0 before its certificate has been checked.
    RaftNode node() const { return node_; }
    bool is_admitted() const { return admitted_; }
    /// Returns the IP address of the peer.
    const std::string& host() const { return address_.host; }
    /// Returns the listen address that the peer announced, or `nullopt` if it sent none.
    const std::optional<NodeAddress>& listens() const { return listens_; }

  private:
    static constexpr std::int64_t kContactIntervalNanos = 20'000'000;
    /// The session is closed if the peer leaves more than this many response bytes unread.
    static constexpr std::size_t kMaxUnsentBytes = 256 * 1024 * 1024;

    struct Running : std::enable_shared_from_this<Running> {
        CancelToken cancel;
        TimerId timer = 0;
    };

    Status secured(const TlsSubject& peer) override;
    Status received(proto::Envelope& envelope) override;
    void heard(std::size_t bytes) override;
    void written(std::size_t bytes) override;
    void closed(const std::string& why) override;

    Status greeted(const proto::Hello& hello);
    Error refuse(PeerRefusal why);
    Status take_single_request(proto::Request& request);
    /// Passes the connection to this node's link to the peer, and ends the session.
    void hand_over();
    Status take_message(proto::Message& message);
    Status take_request(proto::Request& request);
    Status take_cancel(const proto::Cancel& cancel);
    void arm_timeout(Running& running, std::uint64_t micros);
    void run(std::uint64_t id, PeerService service, PeerHandler& handler, std::string request,
             std::shared_ptr<Running> running);
    void answer(std::uint64_t id, Result<std::string> outcome);
    void queue(const std::string& frame);
    void disconnect_handlers();

    PeerShared& shared_;
    Observer& observer_;
    const RaftNode called_;
    const NodeAddress address_;
    std::shared_ptr<PeerConnection> connection_;
    RaftNode node_ = 0;
    std::optional<PublicKey> key_;            // set by secured()
    std::shared_ptr<PeerCounters> counters_;  // set by secured()
    std::optional<NodeAddress> listens_;
    bool admitted_ = false;
    ConnectionProbe probe_;
    bool ends_silently_ = false;  // without a warning, although the peer is not admitted
    bool has_single_request_ = false;
    std::int64_t polls_without_link_ = 0;
    std::int64_t contact_reported_at_ = 0;
    TimerId timer_ = 0;
    std::unordered_map<std::uint64_t, std::shared_ptr<Running>> requests_;
};

}  // namespace aerolith
