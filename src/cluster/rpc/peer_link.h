#pragma once

#include <atomic>
#include <memory>
#include <mutex>
#include <unordered_map>

#include "cluster/rpc/connection_probe.h"
#include "cluster/rpc/peer_connection.h"
#include "cluster/rpc/peer_shared.h"

namespace aerolith {

/// The outgoing connection to one peer. Connects and reconnects with backoff, sends messages and requests, and receives
/// the responses. The peer's own messages and requests arrive on a separate connection (PeerSession).
/// If this node cannot dial the peer, as behind NAT, the peer opens the connection instead; see CallBack.
///
/// Messages may be sent from any thread. The connection itself is managed on the I/O thread.
class PeerLink final : public PeerConnection::Owner, public std::enable_shared_from_this<PeerLink> {
  public:
    PeerLink(PeerShared& shared, RaftNode peer, NodeAddress address);

    /// start() and stop() run on the I/O thread. After stop(), calls fail immediately and the link does not reconnect.
    void start();
    void stop();
    /// Closes the connection if another key than the peer's has been pinned since the handshake. Runs on the I/O
    /// thread.
    void recheck_key();
    /// Replaces the peer's address. Closes a connection to the old one. Runs on the I/O thread, like suggest() and
    /// adopt().
    void move_to(NodeAddress address);
    /// Sets a second address, at which the peer may be. Attempts to connect alternate between the two.
    void suggest(NodeAddress address);
    /// Takes over a connection that the peer has opened with `key`. Returns false if the link needs none.
    bool adopt(const std::shared_ptr<PeerConnection>& connection,
               const std::optional<PublicKey>& key);

    // --- Failure detection, on the I/O thread
    /// Sends a ping if one is due, and closes a connection that has stopped answering. Returns whether this node must
    /// report the peer as a suspect. Call it once per PeerNetworkOptions::ping.
    bool poll();
    void request_ping() { probe_.request(); }
    /// Records that another node has reported the peer, so that this node need not.
    void note_suspected() { is_reported_ = true; }
    /// Tells the peer that `node` has not answered a ping.
    void report_suspect(RaftNode node);

    /// Returns whether the peer is connected. Thread-safe, like send() and give_up(); see PeerNetwork for their
    /// contracts.
    bool connected() const;
    bool is_responsive() const { return connected() && !is_overdue_.load(); }
    /// Returns the newest cluster version that the connected peer's binary supports.
    std::uint32_t version() const { return version_.load(); }
    void send(PeerService service, std::string message);
    void give_up(PeerService service);

    struct Call {
        PeerService service;
        std::uint64_t id = 0;
        Event answered;
        Result<std::string> answer = std::string();
    };
    /// The three steps of PeerNetwork::call(). Thread-safe.
    Result<std::shared_ptr<Call>> queue_request(PeerService service, std::string request,
                                                Deadline deadline);
    void send_queued();
    Result<std::string> await_response(Call& call, Deadline deadline, CancelToken* cancel);

  private:
    using Calls = std::unordered_map<std::uint64_t, std::shared_ptr<Call>>;
    using Tcp = boost::asio::ip::tcp;

    void dial();
    /// Ends the attempt to connect, or the wait before the next one.
    void abort_dialling();
    /// Starts another attempt at once, unless the peer has answered the current one.
    void dial_again();
    /// Opens a connection for the peer's own link.
    void call_back();
    const NodeAddress& dialled_address() const { return dials_suggested_ ? *suggested_ : address_; }
    void resolved(const Tcp::resolver::results_type& endpoints, std::uint64_t attempt);
    void dialled(const boost::system::error_code& failure, std::uint64_t attempt);
    /// Sends a frame of the network's own protocol, however full the queue is, if the peer is connected.
    void send_control(std::string frame);
    void answer_ping(const proto::Ping& ping);
    void ponged(const proto::Pong& pong);
    /// Closes the connection or aborts the connection attempt, and schedules a reconnect.
    void lose(const std::string& why);
    void fail_calls();
    void fail(Calls calls, std::string_view why);
    void flush();

    Status secured(const TlsSubject& peer) override;
    Status received(proto::Envelope& envelope) override;
    void written(std::size_t bytes) override;
    void heard(std::size_t bytes) override;
    void closed(const std::string& why) override { lose(why); }
    Status greeted(const proto::Hello& hello);
    void answered(proto::Response& response);

    /// Writes a frame directly or queues it. Returns whether the caller must call post_flush() after releasing mutex_.
    /// REQUIRES: mutex_ is held and the peer is connected.
    bool push(std::string frame);
    /// The two steps of push(). REQUIRES: mutex_ is held.
    void enqueue(std::string frame);
    bool write_outbox();
    void post_flush();
    /// REQUIRES: mutex_ is held.
    bool has_room(const std::string& frame) const;
    void send_cancel(std::uint64_t id, CancelReason reason);
    std::shared_ptr<Call> discard(std::uint64_t id);
    Error not_connected() const;

    PeerShared& shared_;
    const RaftNode peer_;
    const std::shared_ptr<PeerCounters> counters_;

    // Accessed only on the I/O thread.
    NodeAddress address_;
    std::optional<NodeAddress> suggested_;
    bool dials_suggested_ = false;
    bool is_adopted_ = false;  // the peer has opened connection_
    Tcp::resolver resolver_;
    std::shared_ptr<Tcp::socket> dialling_, calling_back_;
    std::shared_ptr<PeerConnection> connection_;
    std::uint64_t attempt_ = 0;  // results of earlier attempts are ignored
    std::chrono::nanoseconds delay_;
    TimerId timer_ = 0;
    bool started_ = false, stopped_ = false;
    bool is_secured_ = false;  // connection_ has completed the TLS handshake, which has set key_
    std::optional<PublicKey> key_;
    ConnectionProbe probe_;
    bool is_reported_ = false;        // as a suspect, since bytes last arrived
    std::set<std::string> reported_;  // the failures that were logged since the last connection

    std::atomic<bool> is_overdue_{false};  // see PeerNetworkOptions::suspicion
    std::atomic<std::uint64_t> next_call_{1};
    mutable std::mutex mutex_;
    PeerConnection* open_ = nullptr;  // connection_, while the peer is connected
    std::atomic<std::uint32_t> version_ = 0;
    bool flush_posted_ = false;
    std::string outbox_;
    std::size_t queued_bytes_ = 0;  // in the outbox and in the connection
    std::size_t frames_since_contact_ = 0;
    Calls calls_;
};

}  // namespace aerolith
