#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "common/stop_request.h"
#include "common/wait_event.h"

namespace aerolith {

struct DraftTypes;

/// A running statement as its allocations see it. One for all that works for it, on whatever
/// threads.
struct StatementUse {
    const StopRequest& stop;
    /// Allocated less freed since the statement began; up to 1 MB behind.
    std::atomic<std::int64_t> bytes{0};
    std::string_view text{};  // of the statement, while it runs
    /// Types that its transaction has changed; null: none.
    std::atomic<const DraftTypes*> draft_types{nullptr};
    mutable std::atomic<WaitEvent> wait_event{WaitEvent::kNone};
};

/// Counts what a fiber allocates for a statement, and ends it in the middle of whatever it does
/// when it is to end. Operator new asks it, so that a single call of a function can be ended too.
/// Belongs to one fiber (or one thread's task); follows it over threads.
class StatementMeter {
  public:
    explicit StatementMeter(StatementUse& use) : use_(use) {}
    StatementMeter(const StatementMeter&) = delete;
    StatementMeter& operator=(const StatementMeter&) = delete;

    /// Work for the statement, by the calling fiber: what it allocates is counted, and it can be
    /// ended, while this lives.
    class Scope {
      public:
        explicit Scope(StatementMeter& meter) : meter_(meter), outer_(exchange(&meter)) {
            meter.arm();
        }
        ~Scope() {
            meter_.disarm();
            exchange(outer_);
        }
        Scope(const Scope&) = delete;
        Scope& operator=(const Scope&) = delete;

      private:
        StatementMeter& meter_;
        StatementMeter* outer_;
    };
    /// The thread's, which is null at first, for another. For who switches fibers.
    static StatementMeter* exchange(StatementMeter* meter);

    /// Of the statement that the calling thread works for; null: none.
    static const StatementUse* running_use();
    /// Its stack is nearly used up: it ends at its next allocation, with 54001. For signal
    /// handlers. REQUIRES: there is one.
    static void report_overflow();

    /// Lets an allocation fail after about so many bytes, again and again; 0: none. For tests.
    void fail_every(std::int64_t bytes);

    /// What has been allocated so far does not count any more.
    void restart();
    /// It can be ended wherever it allocates, or not: what follows a commit must not look like a
    /// failure.
    void arm() {
        armed_ = true;
        overflows_ = false;
        refusals_ = 0;
    }
    void disarm() { armed_ = false; }

    // For operator new.
    bool has_to_look(std::size_t size) {
        credit_ -= static_cast<std::int64_t>(size);
        return credit_ < 0 || (armed_ && use_.stop.is_cancelled());
    }
    /// Throws StatementFailure if the statement is to end, and can, before it gets `size` bytes.
    void look(std::size_t size);
    /// There is no memory at all.
    [[noreturn]] void fail_allocation(std::size_t size);
    /// Adds what has been allocated since the last time to the statement's.
    void settle();

  private:
    static constexpr std::int64_t kBytesBetweenLooks = 1 << 20;

    bool fails_now();

    StatementUse& use_;
    std::int64_t credit_ = kBytesBetweenLooks;
    std::int64_t thread_balance_ = 0;  // when it last settled, on the thread it runs on
    std::uint32_t refusals_ = 0;       // to end, since the code that ran could not be left
    bool armed_ = false;
    bool overflows_ = false;
    std::int64_t fails_every_ = 0;  // bytes
    std::uint64_t random_ = 88172645463325252;
};

/// 53200, with how much was asked for.
Error out_of_memory(std::size_t size);

}  // namespace aerolith
