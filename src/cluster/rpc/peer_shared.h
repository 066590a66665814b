#pragma once

#include <array>
#include <atomic>
#include <boost/asio/ip/tcp.hpp>
#include <chrono>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>

#include "cluster/rpc/node_address.h"
#include "cluster/rpc/peer_limits.h"
#include "cluster/rpc/peer_network.h"
#include "cluster/rpc/peer_traffic.h"
#include "cluster/signing/replication_mode.h"
#include "envelope.pb.h"
#include "runtime/io_executor.h"
#include "security/tls.h"

namespace aerolith {

struct PeerNetworkOptions {
    std::string cluster;
    RaftNode self = 0;
    /// The address that the node announces. It also listens there, unless `bind` is set.
    NodeAddress listen;
    /// The address to listen on. The host "*" means all interfaces.
    std::optional<NodeAddress> bind;
    /// PEM files of the cluster's certificate authority, and of this node's certificate and private key. A node that
    /// has none yet serves only single requests, from callers that it does not verify.
    std::string authority_file;
    std::string certificate_file;
    std::string key_file;
    std::string key_pem;  ///< the decrypted content of `key_file`; if empty, the file is read
    /// How long the I/O thread busy-polls before sleeping. Polling saves about 10 us per round trip on idle cores, but
    /// on busy cores a sleeping thread is scheduled sooner than one that yields.
    std::chrono::microseconds poll{0};
    /// Limit on bytes queued for one peer. Beyond it, messages are dropped and calls fail.
    std::size_t outbox_bytes = 16 * 1024 * 1024;
    /// The interval at which the connections are checked, and pings can be sent.
    std::chrono::milliseconds ping{100};
    /// After a ping has been unanswered for `suspicion`, the other nodes are told. After `silence`, the connection is
    /// closed. `silence` also limits a handshake.
    std::chrono::milliseconds suspicion{300};
    std::chrono::milliseconds silence{3000};
    std::chrono::milliseconds redial_min{10};
    std::chrono::milliseconds redial_max{500};
    /// Writes to the server log, with severity kLog or kWarning. Called on the I/O thread.
    std::function<void(Severity, const std::string&)> report;
    Replication replication;
    /// Called on the I/O thread with the replication mode of a peer that is rejected for using a different one.
    std::function<void(RaftNode, const Replication&)> on_replication_mismatch;
    /// Called on the I/O thread whenever a peer reports that this node has been removed.
    std::function<void(RaftNode)> on_removed = [](RaftNode) {};
    /// Called before each request or response is sent. Runs on any thread and must return quickly.
    std::function<void()> before_send = [] {};
    /// The cluster version, which peers must support; 0 until it is known. See cluster_version.h.
    std::shared_ptr<std::atomic<std::uint32_t>> min_version =
        std::make_shared<std::atomic<std::uint32_t>>(0);
    /// Called on the I/O thread with a peer's verified certificate, before any of its messages is handled.
    std::function<void(RaftNode, const TlsSubject&)> identified;
    /// Fails if a certified key must be rejected although no other key is pinned for its node. Runs on any thread.
    std::function<Status(RaftNode, const std::optional<PublicKey>&)> check_enrolled;
};

/// State shared by all connections of one TlsPeerNetwork.
struct PeerShared {
    static constexpr std::size_t kScratchBytes = 64 * 1024;

    explicit PeerShared(PeerNetworkOptions settings)
        : options(std::move(settings)),
          scratch(new char[kScratchBytes]),
          io("peers", options.poll) {}

    std::span<char> scratch_span() { return {scratch.get(), kScratchBytes}; }
    void report(Severity severity, const std::string& text) const {
        if (options.report) options.report(severity, text);
    }
    /// Returns an encoded Ping.
    std::string ping_frame();
    /// Returns the encoded response to `ping`.
    std::string pong_frame(const proto::Ping& ping);
    /// Returns the handler of a service, or nullptr if there is none.
    PeerHandler* handler(std::uint32_t service) const {
        return service < handlers.size() ? handlers[service] : nullptr;
    }

    PeerLimits limits(PeerService service) const {
        return peer_limits(service, options.replication.mode);
    }

    /// Returns the context for a new connection.
    std::shared_ptr<TlsContext> tls_context() const {
        std::lock_guard lock(refusals_mutex);
        return tls;
    }

    std::optional<PeerRefusal> refusal_of(RaftNode node) const {
        std::lock_guard lock(refusals_mutex);
        const auto found = refusals.find(node);
        return found == refusals.end() ? std::nullopt : std::optional(found->second);
    }

    /// Returns the node id in a peer's certificate, and calls `options.identified`. Fails like node_of_certificate()
    /// and check_key(). Call after the TLS handshake.
    Result<RaftNode> identify(const TlsSubject& subject) const;
    /// Fails with 28000 if another key than `key` is pinned for the node, or if `options.check_enrolled` fails.
    Status check_key(RaftNode node, const std::optional<PublicKey>& key) const;

    std::shared_ptr<PeerCounters> counters_of(RaftNode node) {
        std::lock_guard lock(counters_mutex);
        std::shared_ptr<PeerCounters>& found = counters[node];
        if (!found) found = std::make_shared<PeerCounters>();
        return found;
    }

    PeerNetworkOptions options;
    mutable std::mutex counters_mutex;
    std::map<RaftNode, std::shared_ptr<PeerCounters>> counters;  // under counters_mutex
    mutable std::mutex refusals_mutex;
    PeerRefusals refusals;                      // under refusals_mutex
    std::set<RaftNode> refusals_reported;       // accessed only on the I/O thread
    std::map<RaftNode, PublicKey> pinned_keys;  // under refusals_mutex
    std::shared_ptr<TlsContext> tls;            // under refusals_mutex
    /// Takes a connection that this node has opened at the peer's request. Called on the I/O thread.
    std::function<void(RaftNode, boost::asio::ip::tcp::socket)> calling_back;
    std::array<PeerHandler*, 16> handlers{};
    std::unique_ptr<char[]> scratch;
    RunningRequests running_requests;  // accessed only on the I/O thread
    // Called on the I/O thread once the network is stopping and no request is running any more.
    std::function<void()> requests_done;
    IoExecutor io;  // declared last: its pending tasks use the other members
};

proto::Envelope make_hello(const PeerNetworkOptions& options);
/// Returns an encoded CallBack.
std::string call_back_frame();
/// Returns a Hello that informs the receiver that it is rejected, and why.
proto::Envelope make_refusal(const PeerNetworkOptions& options, PeerRefusal why);
/// Returns the node id in a certificate. Fails with 08P01 if it belongs to another cluster or names no node.
Result<RaftNode> node_of_certificate(const TlsSubject& subject, const std::string& cluster);
/// Fails with 08P01 if this node and the sender of `hello` support no common cluster version.
Status check_peer_version(const proto::Hello& hello, const PeerNetworkOptions& options);
/// Fails with 08P01 unless `hello` names this cluster and `node`, the id from the peer's certificate.
Status check_hello(const proto::Hello& hello, RaftNode node, const PeerNetworkOptions& options);
/// Fails with 08P01 if the peer uses a different replication mode.
Status check_replication(const proto::Hello& hello, const PeerNetworkOptions& options);

}  // namespace aerolith
