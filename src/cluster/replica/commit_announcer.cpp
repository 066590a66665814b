#include "cluster/replica/commit_announcer.h"

namespace aerolith {

bool CommitAnnouncer::poll(RaftIndex applied, bool leads, std::int64_t now) {
    const auto unapplied = std::ranges::upper_bound(urgent_, applied);
    const bool is_urgent = is_requested_.exchange(false) || unapplied != urgent_.begin();
    urgent_.erase(urgent_.begin(), unapplied);
    if (applied > announced_ && deadline_ == 0)
        deadline_ = now + (now < awaited_at_ + kInterestNanos ? kQuietNanos : kAloneNanos);
    const bool waits = leads && !is_urgent && now < deadline_;
    has_unannounced_.store(waits);
    delayed_until_.store(waits ? deadline_ : 0);
    if (is_urgent) awaited_at_ = now;
    return !waits;
}

}  // namespace aerolith
