#include "runtime/wall_clock.h"

#include <algorithm>
#include <cstdlib>
#include <utility>
#include <vector>

#include "common/assert.h"
#include "common/mutex_held.h"

namespace aerolith {

/// Smaller differences are errors of measurement, and following them would move the time back and forth.
static constexpr std::int64_t kClockNoise = 200'000;

static bool clocks_agree(std::int64_t one, std::int64_t other) {
    return std::abs(one - other) <= WallClock::kTolerance;
}

std::int64_t WallClock::own_time(std::int64_t now) const {
    const std::lock_guard lock(mutex_);
    return now + own_;
}

std::int64_t WallClock::offset() const {
    const std::lock_guard lock(mutex_);
    return system_ - majority_;
}

void WallClock::observe_system(std::int64_t system_epoch, std::int64_t now) {
    const std::lock_guard lock(mutex_);
    const std::int64_t before = std::exchange(system_, system_epoch);
    const std::int64_t max_step = (now - std::exchange(observed_at_, now)) / 10;
    if (clocks_agree(system_, own_) || clocks_agree(system_, epoch_)) {
        jumped_at_.reset();
        if (std::abs(system_ - own_) > kClockNoise) own_ = system_;
    } else if (!jumped_at_ || !clocks_agree(system_, before)) {
        jumped_at_ = now;
    } else if (now - *jumped_at_ < kAcceptJumpAfter) {
        own_ += std::clamp(system_ - own_, -max_step, max_step);
    } else {
        own_ = system_;
    }
    choose_epoch(now);
}

void WallClock::observe_peer(std::uint64_t peer, std::int64_t time, std::int64_t sent,
                             std::int64_t now) {
    constexpr std::int64_t kYear2200 = 7'258'118'400'000'000'000;
    if (time <= 0 || time > kYear2200 || sent <= 0 || sent > now) return;
    const std::lock_guard lock(mutex_);
    PeerEpoch seen{time - now, time - sent, now};
    // A slow round trip keeps the precision of the earlier ones, less the drift of the two clocks.
    if (const auto earlier = peers_.find(peer); earlier != peers_.end()) {
        const std::int64_t drift = (now - earlier->second.observed_at) / 1000;
        const PeerEpoch both{std::max(seen.low, earlier->second.low - drift),
                             std::min(seen.high, earlier->second.high + drift), now};
        if (both.low <= both.high) seen = both;
    }
    peers_[peer] = seen;
    choose_epoch(now);
}

void WallClock::observe_past(std::int64_t time) {
    const std::lock_guard lock(mutex_);
    past_ = time;
}

void WallClock::choose_epoch(std::int64_t now) {
    DEBUG_ASSERT(is_held(mutex_));
    constexpr std::int64_t kKeepPeerFor = 60'000'000'000;
    std::erase_if(peers_,
                  [&](const auto& each) { return now - each.second.observed_at > kKeepPeerFor; });
    const std::int64_t used = epoch_;
    // A peer disagrees only as far as its bounds prove it, so a slow network or node changes nothing.
    std::vector<std::int64_t> votes{own_};
    for (const auto& [peer, bounds] : peers_)
        votes.push_back(std::clamp(used, bounds.low, bounds.high));
    // The last decision breaks a tie. Before there is one, the earlier clock wins, because it does no lasting harm.
    const bool is_tie = has_had_majority_ && (votes.size() % 2 == 0 || votes.size() == 1);
    has_had_majority_ = has_had_majority_ || votes.size() >= 3;
    if (is_tie && votes.size() > 1) votes.push_back(used);
    std::ranges::sort(votes);
    majority_ = votes[(votes.size() - 1) / 2];
    if (!has_had_majority_ && now + majority_ + kTolerance < past_) majority_ = own_;
    if (is_tie && votes.size() == 1 && !clocks_agree(own_, used)) majority_ = used;
    epoch_ = clocks_agree(own_, majority_) ? own_ : majority_;
}

}  // namespace aerolith
