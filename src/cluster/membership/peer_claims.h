#pragma once

#include <algorithm>
#include <atomic>
#include <map>
#include <mutex>
#include <optional>
#include <set>

#include "cluster/rpc/node_address.h"
#include "cluster/signing/replication_mode.h"

namespace aerolith {

/// The claims with which peers have rejected this node's connections. Thread-safe.
class PeerClaims {
  public:
    /// Sets how many peers may be Byzantine. A claim is proven if more than so many make it.
    void set_faulty_peers(std::size_t count) { faulty_peers_ = count; }
    std::size_t faulty_peers() const { return faulty_peers_; }

    /// Records that a peer has reported this node as removed, and returns whether that is proven.
    bool record_removal(RaftNode peer) {
        const std::lock_guard lock(mutex_);
        reporting_removal_.insert(peer);
        return reporting_removal_.size() > faulty_peers_;
    }
    /// Records that a peer uses another replication mode than this node.
    void record_replication(RaftNode peer, const Replication& replication) {
        const std::lock_guard lock(mutex_);
        replications_.insert_or_assign(peer, replication);
    }
    /// Returns whether that was the last such mode of any peer.
    bool is_reported(const Replication& replication) const {
        const std::lock_guard lock(mutex_);
        return count_reports(replication) > 0;
    }
    /// Returns a proven claim that the cluster uses `mode`, with its count of mode changes.
    std::optional<Replication> proven_replication(ReplicationMode mode) const {
        const std::lock_guard lock(mutex_);
        for (const auto& [peer, replication] : replications_)
            if (replication.mode == mode && count_reports(replication) > faulty_peers_)
                return replication;
        return std::nullopt;
    }

  private:
    /// REQUIRES: mutex_ is held.
    std::size_t count_reports(const Replication& replication) const {
        return static_cast<std::size_t>(std::ranges::count(
            replications_, replication, [](const auto& each) { return each.second; }));
    }

    std::atomic<std::size_t> faulty_peers_ = 0;
    mutable std::mutex mutex_;
    std::set<RaftNode> reporting_removal_;          // under mutex_
    std::map<RaftNode, Replication> replications_;  // under mutex_
};

}  // namespace aerolith
