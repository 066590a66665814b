#include "cluster/replica/snapshot_recovery.h"

namespace aerolith {

ChainAnchor SnapshotRecovery::target_anchor() const {
    const RaftSnapshot& snapshot = *target_;
    ChainAnchor anchor{snapshot.index, snapshot.term, {}};
    if (snapshot.data->size() >= anchor.head.size())
        std::ranges::copy(snapshot.data->substr(snapshot.data->size() - anchor.head.size()),
                          anchor.head.begin());
    return anchor;
}

std::optional<RaftIndex> SnapshotRecovery::collect(const AppendEntries& page, RaftIndex applied) {
    if (page.prev_index != applied + missed_.size()) {
        missed_.clear();
        return std::nullopt;
    }
    for (const RaftEntry& entry : page.entries) {
        if (applied + missed_.size() < target_->index) missed_.push_back(entry);
    }
    return applied + missed_.size();
}

std::optional<RaftAppend> SnapshotRecovery::take_collected(const ChainAnchor& applied,
                                                           bool is_signed) {
    RaftAppend missed{applied.index + 1, std::exchange(missed_, {})};
    if (!is_signed) return missed;
    Digest head = applied.head;
    RaftIndex index = missed.first;
    for (const RaftEntry& entry : missed.entries)
        head = extend_chain(head, index++, entry.term, entry.kind, digest_of(*entry.data));
    if (head != target_anchor().head) return std::nullopt;
    return missed;
}

/// The missing entries or parts may have arrived before the snapshot did.
bool SnapshotRecovery::note_applied(RaftIndex applied) {
    if (!needs_state() || is_suspended()) return false;
    if (target_) return applied >= target_->index;
    if (applied >= min_index()) needs_state_.store(false);
    return false;
}

}  // namespace aerolith
