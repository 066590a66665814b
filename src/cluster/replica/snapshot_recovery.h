#pragma once

#include <atomic>

#include "cluster/signing/signed_log.h"

namespace aerolith {

/// The state of a replica that cannot catch up from the leader's log, and must install a snapshot.
/// Used on the replica's thread unless stated otherwise.
class SnapshotRecovery {
  public:
    /// Starts to recover up to the snapshot that the leader has announced.
    void begin(RaftSnapshot snapshot) { target_ = std::move(snapshot); }
    void finish() {
        target_.reset();
        needs_state_.store(false);
    }
    /// Returns the announced snapshot, or `nullopt` outside of begin() and finish().
    const std::optional<RaftSnapshot>& target() const { return target_; }
    /// Returns the position and chain head of the target. REQUIRES: target().
    ChainAnchor target_anchor() const;

    void set_min_index(RaftIndex index) { min_index_.store(index); }
    void raise_min_index(RaftIndex index) { min_index_.store(std::max(min_index(), index)); }
    void request_state() { needs_state_.store(true); }
    /// Withdraws request_state() if the replica has caught up without a snapshot. Returns true if that first requires
    /// finishing the installation of the target.
    bool note_applied(RaftIndex applied);
    /// Records that the store contains a usable snapshot.
    void resume() {
        needs_state_.store(false);
        suspended_.store(false);
    }

    // --- Thread-safe
    /// Records that the store is being replaced. REQUIRES: the caller has RaftReplica::hold().
    void suspend() { suspended_.store(true); }
    bool is_suspended() const { return suspended_.load(); }
    bool needs_state() const { return needs_state_.load(); }
    /// Returns the minimum applied index of a snapshot from which the replica's log can continue.
    RaftIndex min_index() const { return min_index_.load(); }

  private:
    std::optional<RaftSnapshot> target_;
    std::atomic<bool> suspended_{false};
    std::atomic<bool> needs_state_{false};
    std::atomic<RaftIndex> min_index_{0};
};

}  // namespace aerolith
