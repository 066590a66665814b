#pragma once

#include "cluster/digests/digest_service.h"

namespace aerolith {

/// Distinguishes a slow digest round from one that cannot complete. A node may take any amount of time, as long as it
/// reports that it is computing. Not thread-safe.
class DigestRoundMonitor {
  public:
    /// Watches the round at log index `index`, and later ones that replace it.
    DigestRoundMonitor(DigestService& digests, MvccStore& store, RaftIndex index);

    RaftIndex index() const { return index_; }
    /// Call it repeatedly while the round is not agreed. Returns 57P03, naming the nodes, once
    /// none of those whose digests are missing has worked on them for ten seconds. Returns XX001
    /// if all nodes have answered and no quorum has the same digests.
    Status check(CancelToken& cancel);

  private:
    DigestService& digests_;
    MvccStore& store_;
    const RaftIndex index_;
    Deadline next_check_, stalled_at_;
};

}  // namespace aerolith
