#pragma once

#include <optional>

#include "runtime/statement_gate.h"

namespace aerolith {

class Fiber;
struct ShareSchedule;

/// Admission control for one statement of a client. Holds the statement's places in the gates of its share until it is
/// destroyed. Must be used by one fiber or thread.
class StatementAdmission {
  public:
    /// What the session knows about the statement. It is asked only if a limit applies.
    class Applicant {
      public:
        /// Returns whether the statement bypasses the queues.
        virtual bool is_exempt() const = 0;
        /// Returns whether the statement bypasses the queue for long statements.
        virtual bool is_of_administrator() const = 0;
        /// Returns whether another statement could be waiting for a lock of the session.
        virtual bool may_hold_locks() const = 0;

      protected:
        ~Applicant() = default;
    };

    /// The CPU time after which a statement is long.
    static constexpr std::int64_t kLongNanos = 10'000'000;

    StatementAdmission(const StatementUse& use, const Applicant& applicant);
    ~StatementAdmission();
    StatementAdmission(const StatementAdmission&) = delete;
    StatementAdmission& operator=(const StatementAdmission&) = delete;

    /// Waits until the share's concurrency limit, CPU cap and I/O limit let the statement begin. Fails with 53000 if
    /// the queue is full, and with the statement's error if it is cancelled.
    Status admit();
    /// Once the statement has become long, waits like admit() for one of the node's places for long statements.
    Status admit_if_long();

  private:
    Status pass(StatementGate& gate, std::optional<StatementGate::Ticket>& ticket,
                std::int64_t limit, bool is_concurrency);

    const StatementUse& use_;
    const Applicant& applicant_;
    Fiber* const fiber_;
    StatementAdmission* outer_ = nullptr;
    ShareSchedule* schedule_ = nullptr;  // null if the statement has no tenant
    const std::int64_t cpu_nanos_before_;
    bool is_long_ = false;
    std::optional<StatementGate::Ticket> ticket_, long_ticket_;
};

}  // namespace aerolith
