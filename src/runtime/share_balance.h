#pragma once

#include <cstdint>
#include <span>

namespace aerolith {

/// The recent CPU use of one share, from which balance_shares() decides whether the share may run statements on the I/O
/// threads. A *short turn* is a turn that ran on an I/O thread, or would have if the share were not displaced.
struct ShareBalance {
    /// What the share did in the last interval.
    struct Sample {
        double weight = 100;
        double cpu_nanos = 0, short_nanos = 0, short_turns = 0;
        bool has_several_sessions = false;  ///< among its short turns
        bool is_queued = false;             ///< it waits for a worker
        double short_elapsed_nanos = 0;     ///< includes the time for which turns were preempted
        bool has_remote_neighbor = false;   ///< another share is sparse on another node
    } sample{};

    /// Whether the share's statements must start on the worker pool, where they are queued by weight.
    bool is_displaced = false;

    /// Returns whether the share has worked repeatedly in the last intervals, so that it competes with the others.
    bool is_active() const;
    /// Returns whether one session of the share sends short statements without pause. Its rate then depends only on
    /// their latency, also at the other nodes that serve them.
    bool is_sparse() const;

    std::uint16_t history = 0;  ///< one bit for each recent interval in which the share worked
    std::uint16_t history_of_several = 0, history_of_short = 0;
    double lead_nanos = 0;  ///< CPU time received beyond the share's weighted part of the total
    /// Moving averages of short turns: their CPU time in cores, their elapsed time in threads, and their number per
    /// nanosecond.
    double short_cores = 0, short_threads = 0, short_turn_rate = 0;
};

/// Updates `shares` from their samples, which cover `interval_nanos`. An event loop serves its connections in the order
/// of arrival, so a share with many sessions would crowd out the others. A share is therefore displaced while it has
/// had more than its weighted part of the CPU time, and keeps the loops busy enough to delay another share. A sparse
/// share on another node counts as one that has had less, because this node serves its reads, locks and commits.
void balance_shares(std::span<ShareBalance* const> shares, double interval_nanos, double cores);

}  // namespace aerolith
