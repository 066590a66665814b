#include "runtime/share_balance.h"

#include <algorithm>
#include <bit>

namespace aerolith {
namespace {

/// The numbers of the last 16 intervals in which a share has worked if it is active, and if it works without pause.
constexpr int kActiveIntervals = 3, kSteadyIntervals = 12;

bool works_steadily(const ShareBalance& share) {
    return std::popcount(share.history) >= kSteadyIntervals;
}

void add_sample(ShareBalance& share, double interval_nanos) {
    constexpr double kNewWeight = 0.25;
    const ShareBalance::Sample& sample = share.sample;
    const auto shift_in = [](std::uint16_t& bits, bool bit) {
        bits = static_cast<std::uint16_t>(bits << 1 | (bit ? 1 : 0));
    };
    shift_in(share.history, sample.cpu_nanos > 0 || sample.is_queued);
    shift_in(share.history_of_several, sample.has_several_sessions);
    shift_in(share.history_of_short, sample.short_turns > 0);
    share.short_threads +=
        kNewWeight * (sample.short_elapsed_nanos / interval_nanos - share.short_threads);
    share.short_cores += kNewWeight * (sample.short_nanos / interval_nanos - share.short_cores);
    share.short_turn_rate +=
        kNewWeight * (sample.short_turns / interval_nanos - share.short_turn_rate);
}

/// Returns whether the short turns of a share that is entitled to `fair_cores` delay the other shares noticeably.
bool crowds_loops(const ShareBalance& share, double fair_cores, bool has_steady_neighbor) {
    constexpr double kHarmlessPart = 0.125, kBriefTurnNanos = 200'000;
    if (share.short_threads < kHarmlessPart * fair_cores) return false;
    if (share.short_cores > kBriefTurnNanos * share.short_turn_rate) return true;
    // Moving to a worker costs as much as a brief turn, which an occasional query of another share does not justify.
    return has_steady_neighbor && (share.history_of_several != 0 || share.short_cores > fair_cores);
}

}  // namespace

bool ShareBalance::is_active() const {
    return std::popcount(history) >= kActiveIntervals;
}

bool ShareBalance::is_sparse() const {
    return std::popcount(history_of_short) >= kSteadyIntervals && history_of_several == 0 &&
           !is_displaced;
}

void balance_shares(std::span<ShareBalance* const> shares, double interval_nanos, double cores) {
    constexpr double kToleratedLeadNanos = 5e6, kMaxLeadNanos = 50e6;
    double weights = 0, used = 0;
    int steady = 0;
    for (ShareBalance* share : shares) {
        add_sample(*share, interval_nanos);
        if (!share->is_active()) continue;
        weights += share->sample.weight;
        used += share->sample.cpu_nanos;
        steady += works_steadily(*share) ? 1 : 0;
    }
    for (ShareBalance* share : shares) {
        if (!share->is_active()) {
            share->lead_nanos = 0;
            share->is_displaced = false;
            continue;
        }
        const double part = share->sample.weight / weights;
        const double lead = share->lead_nanos + share->sample.cpu_nanos - part * used;
        share->lead_nanos = part < 1 ? std::clamp(lead, -kMaxLeadNanos, kMaxLeadNanos) : 0;
        const bool crowds_local_share =
            share->lead_nanos > kToleratedLeadNanos &&
            crowds_loops(*share, part * cores, steady > (works_steadily(*share) ? 1 : 0));
        const bool crowds_remote_share = share->sample.has_remote_neighbor && part >= 1 &&
                                         share->history_of_several != 0 &&
                                         crowds_loops(*share, cores / 4, true);
        share->is_displaced = crowds_local_share || crowds_remote_share;
    }
}

}  // namespace aerolith
