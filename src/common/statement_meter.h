#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "common/memory_owner.h"
#include "common/stop_request.h"
#include "common/type_pins.h"
#include "common/wait_event.h"

namespace aerolith {

class CacheFill;
struct DraftTypes;
struct Tenant;

/// The state of a running statement that the allocator and low-level code can access. Shared by all fibers and threads
/// that work for the statement.
struct StatementUse {
    const StopRequest& stop;
    /// Bytes allocated minus bytes freed since the statement began. May lag by up to 1 MB. Includes C libraries and
    /// the caches that the statement fills, so limits apply to `memory` instead.
    std::atomic<std::int64_t> bytes{0};
    MemoryOwner memory{};
    std::string_view text{};  // SQL text, while the statement runs
    /// Row types that the statement's transaction has changed but not committed, or nullptr if there are none.
    std::atomic<const DraftTypes*> draft_types{nullptr};
    mutable TypePins type_pins{};
    mutable std::atomic<WaitEvent> wait_event{WaitEvent::kNone};
    /// The pg_database.encoding of the statement's database; UTF8 by default. Set before the statement starts workers.
    mutable std::uint8_t encoding = 6;
    /// How often the session has waited for replies of other nodes. Requests that are sent together count once.
    mutable std::atomic<std::uint64_t> round_trips{0};
    /// The tenant that is charged for the statement, or nullptr for the node's own work, which is never limited.
    std::atomic<Tenant*> tenant{nullptr};
    /// The CPU time of the session's completed time slices. Statements that are shorter than a slice add nothing.
    mutable std::atomic<std::int64_t> cpu_nanos{0};
};

/// Accounts a fiber's allocations to a statement, and aborts the statement at an allocation if it has been cancelled or
/// is out of memory. Operator new consults the meter, so even a single long function call can be interrupted. A meter
/// belongs to one fiber (or one task on a thread) and follows it between threads.
class StatementMeter {
  public:
    explicit StatementMeter(StatementUse& use) : use_(use) {}
    StatementMeter(const StatementMeter&) = delete;
    StatementMeter& operator=(const StatementMeter&) = delete;

    /// Makes a meter the calling fiber's current one. During the lifetime of the scope, the fiber's allocations are
    /// charged to the meter's statement and may abort it.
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
    StatementUse& use() const { return use_; }
    /// Makes `meter` the calling thread's meter and returns the previous one, which is initially nullptr. Called when
    /// switching fibers.
    static StatementMeter* exchange(StatementMeter* meter);

    /// Returns the calling fiber's meter, or nullptr if it has none.
    static const StatementMeter* running();
    /// Returns the statement that the calling thread works for, or nullptr if there is none.
    static const StatementUse* running_use();
    /// Reports that the running statement has nearly exhausted its stack, so that its next allocation aborts it with
    /// 54001. Called from signal handlers.
    /// REQUIRES: running_use() != nullptr.
    static void report_overflow();

    /// A statement with a tenant, which may have ended. `use` serves only to tell sessions apart.
    struct LastWork {
        Tenant* tenant = nullptr;
        const void* use = nullptr;
    };
    /// Returns the statement with a tenant that the calling thread works for, or has last worked for since the previous
    /// call.
    static LastWork take_last_work();

    /// The scheduler's functions for pausing a long function call at a stop point or an allocation. pause() is called if
    /// is_due() returns true outside vital code. `runtime` sets them before main().
    struct Pacer {
        bool (*is_due)();
        void (*pause)(bool is_allocating);
    };
    static inline constinit Pacer pacer{};

    /// Fails an allocation after `bytes` bytes, and then about every `bytes` + 256 kB; 0 disables this. For tests.
    void fail_every(std::int64_t bytes);

    /// Resets the statement's count of allocated bytes to zero.
    void restart();
    /// Allows allocations to abort the statement.
    void arm() {
        armed_ = true;
        overflows_ = false;
        refusals_ = 0;
    }
    /// Prevents allocations from aborting the statement. Used after a commit, which must not be reported as a failure.
    void disarm() { armed_ = false; }

    // Charges `size` bytes to the statement. Returns whether operator new must call look(), which may abort it.
    bool needs_check(std::size_t size) {
        credit_ -= static_cast<std::int64_t>(size);
        return credit_ < 0 || (armed_ && use_.stop.is_cancelled());
    }
    /// Called before allocating `size` bytes. Throws StatementFailure if the statement must be aborted (cancellation,
    /// stack overflow or lack of memory) and can_end_statement() allows it.
    void look(std::size_t size);
    /// Returns whether the fiber's allocations belong to the statement, and not to the node (see NodeOwned).
    bool owns_allocations() const { return node_scopes_ == 0; }
    /// Called before `bytes` more are charged to the statement. May wait until the node has made room. Throws
    /// StatementFailure if they are refused (see share_budget.h) and can_end_statement() allows it.
    void request_memory(std::int64_t bytes);
    /// Handles a failure of malloc: aborts the statement if possible, and otherwise the process.
    [[noreturn]] void fail_allocation(std::size_t size);
    /// Adds the net allocations since the previous call to StatementUse::bytes.
    void settle();

  private:
    friend class CacheFill;
    friend class NodeOwned;
    static constexpr std::int64_t kBytesBetweenChecks = 1 << 20;

    bool fails_now();

    StatementUse& use_;
    std::int64_t credit_ = kBytesBetweenChecks;
    std::int64_t thread_balance_ = 0;  // this thread's net allocated bytes at the last settle()
    // Attempts to abort the statement that were deferred because can_end_statement() was false.
    std::uint32_t refusals_ = 0;
    bool armed_ = false;
    bool overflows_ = false;
    bool has_deferred_request_ = false;  // request_memory() was called in vital code
    int node_scopes_ = 0;
    CacheFill* cache_fill_ = nullptr;  // the innermost one
    std::int64_t fails_every_ = 0;     // in bytes; see fail_every()
    std::uint64_t random_ = 88172645463325252;
};

/// Returns StatementUse::round_trips of the running statement, or 0 if there is none.
inline std::uint64_t session_round_trips() {
    const StatementUse* use = StatementMeter::running_use();
    return use ? use->round_trips.load(std::memory_order_relaxed) : 0;
}

/// Returns the 53200 error for a failed request of `size` bytes.
Error out_of_memory(std::size_t size);

}  // namespace aerolith
