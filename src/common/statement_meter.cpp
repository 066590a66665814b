#include "common/statement_meter.h"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <utility>

#include "common/memory_samples.h"
#include "common/process_memory.h"
#include "common/running_meter.h"
#include "common/share_budget.h"
#include "common/stack_depth.h"
#include "common/statement_boundary.h"
#include "common/stop_point.h"

// Provided by jemalloc. Null in sanitizer builds and in some tests.
extern "C" int mallctl(const char*, void*, std::size_t*, void*, std::size_t) __attribute__((weak));

namespace aerolith {
namespace {

constinit thread_local StatementMeter::LastWork last_work;

/// Pointers to jemalloc's per-thread allocation counters.
struct ThreadCounters {
    ThreadCounters() {
        static constexpr std::uint64_t kNothing = 0;
        std::size_t size = sizeof allocated;
        if (!mallctl || mallctl("thread.allocatedp", &allocated, &size, nullptr, 0) != 0 ||
            mallctl("thread.deallocatedp", &freed, &size, nullptr, 0) != 0)
            allocated = freed = &kNothing;
    }
    const std::uint64_t* allocated = nullptr;
    const std::uint64_t* freed = nullptr;
};

// Like every function that accesses a thread-local, this is not inlined: a fiber may move to another thread between two
// calls, so the compiler must not cache the address.
[[gnu::noinline]] std::int64_t balance_of_thread() {
    thread_local const ThreadCounters counters;
    return static_cast<std::int64_t>(*counters.allocated - *counters.freed);
}

[[gnu::noinline]] StatementMeter* current_meter() {
    asm volatile("");
    return running_meter;
}

void note_work_for(const StatementUse& use, StatementMeter::LastWork& work) {
    if (Tenant* tenant = use.tenant.load(std::memory_order_relaxed)) work = {tenant, &use};
}

void pause_if_due(bool is_allocating) {
    const StatementMeter::Pacer& pacer = StatementMeter::pacer;
    if (pacer.is_due && pacer.is_due() && can_end_statement()) pacer.pause(is_allocating);
}

}  // namespace

[[gnu::noinline]] StatementMeter* StatementMeter::exchange(StatementMeter* meter) {
    asm volatile("");
    StatementMeter* outer = running_meter;
    if (outer) outer->settle();
    if (outer) note_work_for(outer->use_, last_work);
    if (meter) meter->thread_balance_ = balance_of_thread();
    running_meter = meter;
    return outer;
}

[[gnu::noinline]] StatementMeter::LastWork StatementMeter::take_last_work() {
    asm volatile("");
    if (running_meter) note_work_for(running_meter->use_, last_work);
    return std::exchange(last_work, {});
}

void StatementMeter::settle() {
    const std::int64_t balance = balance_of_thread();
    use_.bytes.fetch_add(balance - thread_balance_, std::memory_order_relaxed);
    thread_balance_ = balance;
    // The distance to an injected failure must outlast statements and fiber switches.
    if (fails_every_ <= 0 || credit_ < 0) credit_ = kBytesBetweenChecks;
}

void StatementMeter::fail_every(std::int64_t bytes) {
    fails_every_ = bytes;
    credit_ = bytes;
}

/// Schedules the next injected failure after 256 kB plus up to twice the interval (xorshift64, Marsaglia 2003).
bool StatementMeter::fails_now() {
    if (fails_every_ <= 0) return false;
    random_ ^= random_ << 13, random_ ^= random_ >> 7, random_ ^= random_ << 17;
    // However short the interval, the session must be able to roll back and end the injection.
    constexpr std::int64_t kMinDistance = 256 << 10;
    credit_ = kMinDistance +
              static_cast<std::int64_t>(random_ % static_cast<std::uint64_t>(2 * fails_every_));
    return true;
}

const StatementMeter* StatementMeter::running() {
    return current_meter();
}

const StatementUse* StatementMeter::running_use() {
    const StatementMeter* meter = current_meter();
    return meter ? &meter->use_ : nullptr;
}

void StatementMeter::report_overflow() {
    StatementMeter* meter = current_meter();
    meter->overflows_ = true;
    meter->credit_ = -1;  // also a stop point must look
}

void StatementMeter::restart() {
    settle();
    use_.bytes.store(0, std::memory_order_relaxed);
}

void StatementMeter::look(std::size_t size) {
    const bool has_counted_down = credit_ < 0;
    settle();
    if (!armed_) return;
    if (has_counted_down) pause_if_due(true);
    if (has_counted_down && fails_now() && can_end_statement())
        throw StatementFailure{out_of_memory(size)};
    if (std::exchange(has_deferred_request_, false)) request_memory(0);
    const bool is_cancelled = use_.stop.is_cancelled();
    // request_memory() decides about the memory that is charged to the statement.
    constexpr std::size_t kLarge = 32 << 20;
    if (!is_cancelled && !overflows_ &&
        (size < kLarge || (owns_allocations() && memory_samples::is_enabled()) ||
         process_memory::has_room_for(static_cast<std::int64_t>(size))))
        return;
    // Vital code may allocate many times before it returns, so the stack is only walked occasionally. Stop
    // points, which have the size 0, are far apart, and skipping them would delay the end for long.
    constexpr std::uint32_t kTimeout = 64;
    if ((size != 0 && refusals_++ % kTimeout != 0) || !can_end_statement()) return;
    armed_ = false;
    if (overflows_) throw StatementFailure{stack_depth_exceeded()};
    throw StatementFailure{is_cancelled ? use_.stop.error() : out_of_memory(size)};
}

void StatementMeter::request_memory(std::int64_t bytes) {
    if (!armed_ || share_budget::is_granted(use_, bytes)) return;
    if (!can_end_statement()) {
        constexpr std::int64_t kBytesUntilRetry = 4096;
        has_deferred_request_ = true;
        credit_ = std::min(credit_, kBytesUntilRetry);
        return;
    }
    armed_ = false;  // building an error allocates
    if (Status granted = share_budget::request(use_, bytes); !granted.ok())
        throw StatementFailure{granted.take_error()};
    armed_ = true;
}

void StatementMeter::fail_allocation(std::size_t size) {
    if (can_end_statement()) {
        armed_ = false;
        throw StatementFailure{out_of_memory(size)};
    }
    std::fprintf(stderr, "PANIC: out of memory: %zu bytes\n", size);
    std::abort();
}

Error out_of_memory(std::size_t size) {
    return Error(SqlState::kOutOfMemory, "out of memory")
        .detail(fmt::format("Failed on request of size {}.", size));
}

void stop_point() {
    if (current_meter()) pause_if_due(false);
    if (StatementMeter* meter = current_meter(); meter && meter->needs_check(0)) meter->look(0);
}

[[gnu::noinline]] void frequent_stop_point() {
    constexpr unsigned kCallsPerStop = 64;
    constinit thread_local unsigned calls = 0;
    if (++calls % kCallsPerStop == 0 || (running_meter && running_meter->needs_check(0)))
        stop_point();
}

}  // namespace aerolith
