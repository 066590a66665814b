#pragma once

#include <cstdint>
#include <list>
#include <mutex>

#include "runtime/wait.h"

namespace aerolith {

struct StatementUse;

/// Limits the number of running statements of one share, and queues the others in the order of arrival. A running
/// statement may wait for a queued one, so review() lends out the places of statements that are blocked. Thread-safe.
class StatementGate {
  public:
    enum class Kind : std::uint8_t {
        /// A statement counts until it ends. While it waits for a lock, a statement that may hold locks can take its
        /// place. While it waits for its client or another server, any statement can.
        kConcurrency,
        /// A statement counts only while it computes, and only for kLeaseCpuNanos of CPU time or kLeaseNanos in all.
        kOverload,
    };
    static constexpr std::int64_t kLeaseCpuNanos = 1'000'000'000, kLeaseNanos = 10'000'000'000;
    /// The number of consecutive calls of review() in which a statement must wait to count as blocked.
    static constexpr int kReviewsUntilBlocked = 3;

    /// A statement's place in the gate. The caller keeps it in place from enter() to leave().
    struct Ticket {
        Ticket(const StatementUse& statement, bool holds_locks)
            : use(statement), may_hold_locks(holds_locks) {}

        const StatementUse& use;
        const bool may_hold_locks;
        Event admitted;

      private:
        friend class StatementGate;
        enum class State : std::uint8_t { kQueued, kCounted, kLentToLockHolders, kLent };

        State state = State::kQueued;
        std::list<Ticket*>::iterator position;
        std::int64_t admitted_at = 0, cpu_nanos_before = 0;
        int blocked_reviews = 0;
    };

    explicit StatementGate(Kind kind) : kind_(kind) {}

    /// Adds `ticket`, and sets its event at once or when its turn has come. `limit` is the number of places, or 0 for
    /// no limit. Returns false, without adding it, if it would have to wait behind `max_queued` others.
    bool enter(Ticket& ticket, std::int64_t limit, std::int64_t max_queued, std::int64_t now);
    /// Removes a running or queued ticket.
    void leave(Ticket& ticket, std::int64_t now);
    /// Applies a new limit, and lends out or reclaims the places of blocked statements. Call it periodically.
    void review(std::int64_t limit, std::int64_t now);

    std::size_t running() const;
    std::size_t queued() const;

  private:
    // REQUIRES: mutex_ is held.
    bool has_place_for(const Ticket& ticket) const;
    void admit(Ticket& ticket, std::int64_t now);
    void admit_queued(std::int64_t now);
    void set_state(Ticket& ticket, Ticket::State state);
    Ticket::State reviewed_state(Ticket& ticket, std::int64_t now) const;

    const Kind kind_;
    mutable std::mutex mutex_;
    std::list<Ticket*> running_, queued_;
    std::int64_t limit_ = 0;
    std::int64_t counted_ = 0, lent_to_lock_holders_ = 0;
};

}  // namespace aerolith
