#include "runtime/cpu_turn.h"

#include <time.h>

#include "common/statement_meter.h"
#include "runtime/clock.h"
#include "runtime/share_scheduler.h"

namespace aerolith {
namespace {

/// Reading the thread's CPU clock is a system call, and charging writes to cache lines that all threads share. Brief
/// turns are therefore measured by the monotonic clock, and charged in batches.
constexpr std::int64_t kBriefNanos = 100'000, kBatchNanos = 1'000'000;
/// A long call pauses late for the first time, which makes it unlikely that its caller holds a mutex.
constexpr std::int64_t kFirstPauseNanos = 10'000'000, kLaterPauseNanos = 2'000'000;

struct ThreadTurn {
    Tenant* tenant = nullptr;
    const void* session = nullptr;
    bool is_short = false;
    std::int64_t since = 0;
    std::int64_t long_call_at = 0;  ///< when is_long_call_due() returns true

    /// When the CPU clock was last read (0: never), and its reading plus the time of the brief turns since then.
    std::int64_t cpu_read_at = 0, cpu_nanos = 0;

    /// Brief turns that have not been charged yet.
    struct Batch {
        Tenant* tenant = nullptr;
        std::int64_t began_at = 0, nanos = 0, elapsed_nanos = 0, turns = 0;
        const void* session = nullptr;
        bool has_several_sessions = false;
    } batch;
};

[[gnu::noinline]] ThreadTurn& thread_turn() {
    asm volatile("");
    constinit thread_local ThreadTurn turn;
    return turn;
}

/// Returns the CPU time that the thread has used but not accounted for.
std::int64_t read_cpu_clock(ThreadTurn& turn, std::int64_t now) {
    timespec time{};
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
    turn.cpu_read_at = now;
    const std::int64_t nanos = time.tv_sec * 1'000'000'000 + time.tv_nsec;
    return nanos - std::exchange(turn.cpu_nanos, nanos);
}

void charge_batch(ThreadTurn::Batch& batch, bool is_short, std::int64_t now) {
    ShareSchedule& schedule = ShareScheduler::of(batch.tenant->share);
    batch.tenant->usage.cpu_nanos.fetch_add(batch.nanos, std::memory_order_relaxed);
    schedule.flow.cpu_nanos.fetch_add(batch.nanos, std::memory_order_relaxed);
    if (const double rate = schedule.cpu_nanos_per_second(); rate > 0)
        schedule.cpu.take(static_cast<double>(batch.nanos), rate, now);
    if (is_short) {
        schedule.short_nanos.fetch_add(batch.nanos, std::memory_order_relaxed);
        schedule.short_elapsed_nanos.fetch_add(batch.elapsed_nanos, std::memory_order_relaxed);
        schedule.short_turns.fetch_add(batch.turns, std::memory_order_relaxed);
        const void* before =
            batch.session ? schedule.last_session.exchange(batch.session) : nullptr;
        if (batch.has_several_sessions || (before && before != batch.session))
            schedule.has_several_sessions.store(true, std::memory_order_relaxed);
    }
    batch = {.tenant = batch.tenant, .began_at = now};
}

void find_tenant(ThreadTurn& turn) {
    const StatementMeter::LastWork last = StatementMeter::take_last_work();
    if (!last.tenant) return;
    turn.tenant = last.tenant;
    turn.session = last.use;
}

/// Returns the CPU time that it charges. REQUIRES: the turn has a tenant.
std::int64_t charge_until_now(ThreadTurn& turn) {
    const std::int64_t now = system_clock().monotonic_nanos();
    const std::int64_t elapsed = now - std::exchange(turn.since, now);
    std::int64_t used = elapsed;
    const bool is_brief = used < kBriefNanos && turn.cpu_read_at != 0;
    if (is_brief)
        turn.cpu_nanos += used;
    else  // the thread may have been preempted or blocked
        used = std::clamp<std::int64_t>(read_cpu_clock(turn, now), 0, used);

    ThreadTurn::Batch& batch = turn.batch;
    if (batch.turns > 0 && (batch.tenant != turn.tenant || !turn.is_short))
        charge_batch(batch, true, now);
    const bool is_new = std::exchange(batch.tenant, turn.tenant) != turn.tenant;
    batch.nanos += used;
    batch.elapsed_nanos += elapsed;
    ++batch.turns;
    if (turn.session) {
        batch.has_several_sessions |= batch.session && batch.session != turn.session;
        batch.session = turn.session;
    }
    if (is_new || !is_brief || !turn.is_short || now - batch.began_at >= kBatchNanos)
        charge_batch(batch, turn.is_short, now);
    return used;
}

}  // namespace

void begin_turn(Tenant* tenant, bool is_short) {
    ThreadTurn& turn = thread_turn();
    turn.since = system_clock().monotonic_nanos();
    // Threads that have never worked for a tenant skip this.
    if (turn.cpu_read_at != 0 && turn.since - turn.cpu_read_at >= kBatchNanos)
        read_cpu_clock(turn, turn.since);
    StatementMeter::take_last_work();
    turn.tenant = tenant;
    turn.session = nullptr;
    turn.is_short = is_short;
    turn.long_call_at = turn.since + kFirstPauseNanos;
}

Tenant* end_turn() {
    ThreadTurn& turn = thread_turn();
    find_tenant(turn);
    if (turn.tenant) charge_until_now(turn);
    return std::exchange(turn.tenant, nullptr);
}

Tenant* turn_tenant() {
    ThreadTurn& turn = thread_turn();
    find_tenant(turn);
    // A thread that runs no turns must not remember a tenant.
    return turn.since != 0 ? turn.tenant : std::exchange(turn.tenant, nullptr);
}

std::int64_t uncharged_turn_nanos() {
    ThreadTurn& turn = thread_turn();
    const std::int64_t now = system_clock().monotonic_nanos();
    if (turn.since == 0) turn.since = now;
    return now - turn.since;
}

void charge_turn(bool is_in_long_call) {
    ThreadTurn& turn = thread_turn();
    find_tenant(turn);
    if (turn.tenant && turn.since != 0) {
        const std::int64_t used = charge_until_now(turn);
        if (const StatementUse* use = StatementMeter::running_use())
            use->cpu_nanos.fetch_add(used, std::memory_order_relaxed);
    } else {
        turn.since = system_clock().monotonic_nanos();
    }
    turn.long_call_at = turn.since + (is_in_long_call ? kLaterPauseNanos : kFirstPauseNanos);
}

bool is_long_call_due() {
    ThreadTurn& turn = thread_turn();
    const std::int64_t now = system_clock().monotonic_nanos();
    if (now < turn.long_call_at) return false;
    turn.long_call_at = now + kLaterPauseNanos;
    return true;
}

}  // namespace aerolith
