#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>

#include "cluster/rpc/node_address.h"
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
    NodeAddress listen;
    /// PEM files: the cluster's authority, this node's certificate and key.
    std::string authority_file;
    std::string certificate_file;
    std::string key_file;
    /// How long the io thread looks for work after the last one before sleeping. A little saves 10
    /// us of a round trip on idle cores; on busy ones, who sleeps is woken sooner than who yields.
    std::chrono::microseconds poll{0};
    /// What may wait for one peer before more is refused.
    std::size_t outbox_bytes = 16 * 1024 * 1024;
    /// A peer that says nothing for `silence` is given up; each side hears something every `ping`.
    std::chrono::milliseconds ping{500};
    std::chrono::milliseconds silence{3000};
    std::chrono::milliseconds redial_min{10};
    std::chrono::milliseconds redial_max{500};
    /// Told what an operator wants to know, on the io thread (kLog, kWarning).
    std::function<void(Severity, const std::string&)> report;
    Replication replication;
    /// Told how a peer replicates that does so otherwise, and is refused; on the io thread.
    std::function<void(const Replication&)> replicates_otherwise;
    /// Called whenever a peer says that this node has been removed; on the io thread.
    std::function<void()> told_of_removal = [] {};
    /// Called before a peer is asked something, and before it is answered; on any thread, must be
    /// short.
    std::function<void()> before_words = [] {};
    /// The cluster version, which peers must support; 0 until it is known. See cluster_version.h.
    std::shared_ptr<std::atomic<std::uint32_t>> least_version =
        std::make_shared<std::atomic<std::uint32_t>>(0);
    /// Told a peer's certificate, before anything comes from it; on the io thread.
    std::function<void(RaftNode, const TlsSubject&)> identified;
};

/// What the connections of one network share.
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
    /// nullptr when nobody serves it.
    PeerHandler* handler(std::uint32_t service) const {
        return service < handlers.size() ? handlers[service] : nullptr;
    }

    std::optional<PeerRefusal> refusal_of(RaftNode node) const {
        std::lock_guard lock(refusals_mutex);
        const auto found = refusals.find(node);
        return found == refusals.end() ? std::nullopt : std::optional(found->second);
    }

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
    PeerRefusals refusals;                 // under refusals_mutex
    std::set<RaftNode> refusals_reported;  // io thread
    std::shared_ptr<TlsContext> tls;
    std::array<PeerHandler*, 16> handlers{};
    std::unique_ptr<char[]> scratch;
    std::size_t running_requests = 0;     // io thread
    std::function<void()> requests_done;  // io thread; called when there is none, from stop() on
    IoExecutor io;                        // last: what it still holds uses the others
};

proto::Envelope make_hello(const PeerNetworkOptions& options);
/// Says that the node that gets it is not listened to, and why.
proto::Envelope make_refusal(const PeerNetworkOptions& options, PeerRefusal why);
/// The node that a certificate of the cluster names.
Result<RaftNode> node_of_certificate(const TlsSubject& subject, const std::string& cluster);
/// Fails with 08P01 if this node and the sender of `hello` support no common cluster version.
Status check_peer_version(const proto::Hello& hello, const PeerNetworkOptions& options);
/// The Hello of the node whose certificate was shown.
Status check_hello(const proto::Hello& hello, RaftNode node, const PeerNetworkOptions& options);
/// Nodes of different modes do not talk to each other.
Status check_replication(const proto::Hello& hello, const PeerNetworkOptions& options);
/// Whom the certificate names, who has thereby shown its key.
Result<RaftNode> identify(const TlsSubject& subject, const PeerNetworkOptions& options);

}  // namespace aerolith
