#include "cluster/replica/snapshot_recovery.h"

#include "common/assert.h"

namespace aerolith {

ChainAnchor SnapshotRecovery::target_anchor() const {
    DEBUG_ASSERT(target_);
    const RaftSnapshot& snapshot = *target_;
    ChainAnchor anchor{snapshot.index, snapshot.term, {}};
    if (snapshot.data->size() >= anchor.head.size())
        std::ranges::copy(snapshot.data->substr(snapshot.data->size() - anchor.head.size()),
                          anchor.head.begin());
    return anchor;
}

bool SnapshotRecovery::note_applied(RaftIndex applied) {
    if (!needs_state() || is_suspended()) return false;
    if (target_) return applied >= target_->index;
    if (applied >= min_index()) needs_state_.store(false);
    return false;
}

}  // namespace aerolith
