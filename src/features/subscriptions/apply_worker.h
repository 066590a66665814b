#pragma once

#include "features/subscriptions/worker_session.h"

namespace aerolith {

/// The state that a subscription's job shares with its successive apply workers.
struct ApplyState {
    std::mutex
        mutex;  ///< protects `progress`; the job uses the other members only while no worker runs
    ApplyProgress progress;
    /// Transactions up to this position are applied separately, to find the one that made a group fail.
    std::uint64_t separate_until = 0;
    /// The position of the last transaction that was begun but not committed, or 0.
    std::uint64_t open_lsn = 0;
    std::optional<ConflictRecord> fatal_conflict;
};

/// Streams and applies the changes of a subscription until an error, a cancellation, or the first commit after `until`.
/// Consecutive transactions of the publisher share a local transaction, which also advances the subscription's origin.
/// REQUIRES: `session` is that of a SubscriptionWorker.
Status apply_subscription(const SubscriptionRecord& subscription, ApplyState& state, Deadline until,
                          Backend& session);

}  // namespace aerolith
