#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <mutex>

#include "common/tenant.h"
#include "runtime/fair_queue.h"
#include "runtime/node_load.h"
#include "runtime/share_balance.h"
#include "runtime/statement_gate.h"
#include "runtime/token_bucket.h"

namespace aerolith {

/// The scheduler's state for one ResourceShare. Thread-safe, except where noted.
struct ShareSchedule {
    explicit ShareSchedule(ResourceShare& of) : share(of) {}

    /// Returns the limits as rates of the token buckets, or 0 for no limit.
    double cpu_nanos_per_second() const;
    double io_bytes_per_second() const {
        return static_cast<double>(
            share.limits.io_bytes_per_second.load(std::memory_order_relaxed));
    }

    ResourceShare& share;
    FairFlow flow;
    /// The short turns since the last tick; see ShareBalance.
    std::atomic<std::int64_t> short_nanos{0}, short_elapsed_nanos{0}, short_turns{0};
    std::atomic<bool> has_several_sessions{false};
    std::atomic<const void*> last_session{nullptr};
    std::atomic<bool> is_displaced{false};
    std::atomic<bool> is_listed{false};  ///< in the list that ShareScheduler::tick() visits

    TokenBucket cpu, io, writes;
    StatementGate statements{StatementGate::Kind::kConcurrency};
    StatementGate long_statements{StatementGate::Kind::kOverload};

    /// Used only by ShareScheduler::tick().
    ShareBalance balance;
    std::int64_t cpu_nanos_at_tick = 0;
};

/// The state of the scheduler that is common to all shares. There is one in the process, because the shares compete for
/// its threads. docs/operations/overload.md describes the policy. Thread-safe.
class ShareScheduler {
  public:
    static constexpr std::chrono::milliseconds kTickInterval{20};

    /// Totals since the process started.
    struct Counters {
        std::atomic<std::uint64_t> queued{0}, rejected{0}, displaced{0};  ///< statements
        std::atomic<std::uint64_t> delayed_commits{0};
    };
    struct Gauges {
        std::size_t active_shares = 0, displaced_shares = 0, queued_statements = 0;
    };

    static ShareScheduler& instance();
    /// Returns the number of cores that the shares compete for.
    static std::int64_t cores();

    /// Returns the state of `share`, which is created at the first call and never destroyed.
    static ShareSchedule& of(ResourceShare& share) {
        ShareSchedule* schedule = share.schedule.load(std::memory_order_acquire);
        return schedule && schedule->is_listed.load() ? *schedule : instance().enlist(share);
    }

    /// Rebalances the shares and reviews their gates. Call it every kTickInterval while it returns true, and now and
    /// then otherwise. `write_pressure` is OrderedStore::write_pressure().
    bool tick(double write_pressure, std::int64_t now);
    /// Returns whether several shares are active on this node or in its cluster, or were within the last second.
    bool is_contended() const { return is_contended_.load(std::memory_order_relaxed); }

    /// Returns the highest write pressure of all nodes, from 0 to 100.
    int write_pressure() const { return write_pressure_.load(std::memory_order_relaxed); }
    /// Returns the bytes per second that the share may commit under the current write pressure, or 0 for no limit.
    double write_rate(const ShareSchedule& schedule) const;
    /// Returns the share's part of `max_long_statements`.
    std::int64_t long_statement_limit(const ShareSchedule& schedule) const;
    Gauges gauges();

    /// The settings aerolith.max_long_statements and aerolith.max_queued_statements.
    std::atomic<std::int64_t> max_long_statements{0}, max_queued_statements{1000};
    Counters counters;

  private:
    friend NodeLoad own_node_load();
    friend void set_peer_load(const NodeLoad& load);

    ShareSchedule& enlist(ResourceShare& share);
    /// Returns the share's weight as a fraction of the weights of all active shares.
    double part_of(const ShareSchedule& schedule) const;
    // REQUIRES: mutex_ is held.
    void balance(double interval_nanos);
    void update_load(double write_pressure, double interval_nanos, std::int64_t now);

    std::mutex mutex_;
    std::deque<ShareSchedule> all_;
    std::vector<ShareSchedule*> listed_;  // the shares that have worked recently
    std::int64_t ticked_at_ = 0, contended_until_ = 0;
    double own_pressure_ = 0;
    NodeLoad own_load_, peer_load_;
    std::atomic<std::int64_t> active_weights_{0};
    std::atomic<int> write_pressure_{0};
    std::atomic<bool> is_contended_{false};
};

}  // namespace aerolith
