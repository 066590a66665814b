// How TlsPeerNetwork finds peers that hang or are cut off. See docs/internals/idle-traffic.md.
#include "cluster/rpc/tls_peer_network.h"

namespace aerolith {

/// The node pings one peer in this many intervals, whatever the size of the cluster.
constexpr std::int64_t kIntervalsPerPing = 3;

void TlsPeerNetwork::watch_connections() {
    if (stopping_) return;
    shared_.io.schedule_after(shared_.options.ping, [this] { watch_connections(); });
    const Links links = all_links();
    if (++intervals_ % kIntervalsPerPing == 0 && !links.empty()) {
        // Each node begins after itself, so that the nodes do not all ping the same peer.
        auto next = links.upper_bound(last_pinged_);
        if (next == links.end()) next = links.begin();
        last_pinged_ = next->first;
        next->second->request_ping();
    }
    for (const auto& [peer, link] : links) {
        if (!link->poll()) continue;
        probe_now(peer);
        for (const auto& [other, way] : links)
            if (other != peer) way->report_suspect(peer);
    }
    // A peer pings over its own connection once in each cycle.
    const std::int64_t cycle = kIntervalsPerPing * std::max<std::int64_t>(std::ssize(links), 1);
    // poll() can end a session, which then leaves admitted_.
    for (const auto& [peer, session] : std::map(admitted_)) {
        const auto way = links.find(peer);
        session->watch_link(way != links.end() && !way->second->connected());
        session->poll(2 * cycle);
    }
}

void TlsPeerNetwork::probe(RaftNode peer) {
    const std::shared_lock lock(links_mutex_);
    if (started_) shared_.io.post([this, peer] { probe_now(peer); });
}

void TlsPeerNetwork::probe_now(RaftNode peer) {
    if (const auto way = link(peer)) way->request_ping();
    if (const auto found = admitted_.find(peer); found != admitted_.end())
        found->second->request_ping();
}

// The report only causes pings, so a faulty node cannot get a healthy one disconnected.
void TlsPeerNetwork::suspected(RaftNode peer) {
    if (const auto way = link(peer)) way->note_suspected();
    probe_now(peer);
}

bool TlsPeerNetwork::is_responsive(RaftNode peer) const {
    const auto way = link(peer);
    return peer == shared_.options.self || (way && way->is_responsive());
}

}  // namespace aerolith
