#pragma once

#include "cluster/digests/digest_service.h"

namespace aerolith {

/// Distinguishes a slow digest round (a comparison of all nodes' row checksums) from one that cannot complete. A node
/// may take any amount of time, as long as it reports that it is computing. Not thread-safe.
class DigestRoundMonitor {
  public:
    /// Watches the digest round started at log index `index`, and later rounds that replace it.
    DigestRoundMonitor(DigestService& digests, MvccStore& store, RaftIndex index);

    RaftIndex index() const { return index_; }
    /// Checks that the digest round can still complete; call it repeatedly until a quorum agrees. Fails with 57P03,
    /// naming the nodes, if none of the nodes whose digests are missing has worked on them for ten seconds. Fails with
    /// XX001 if all nodes have reported and no quorum has the same digests.
    Status check(CancelToken& cancel);

  private:
    DigestService& digests_;
    MvccStore& store_;
    const RaftIndex index_;
    Deadline next_check_, stalled_at_;
};

}  // namespace aerolith
