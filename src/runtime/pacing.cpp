#include "runtime/pacing.h"

#include "runtime/admission.h"
#include "runtime/cpu_turn.h"
#include "runtime/fiber.h"
#include "runtime/scheduler_wait.h"
#include "runtime/share_scheduler.h"
#include "runtime/statement_cancel.h"
#include "runtime/worker_pool.h"

namespace aerolith {
namespace {

/// A wait for a token bucket is divided into steps of this length, after each of which the limit is read again.
constexpr std::chrono::nanoseconds kThrottleStep = std::chrono::milliseconds(50);

Tenant* tenant_of_statement(const StatementUse* use) {
    return use ? use->tenant.load(std::memory_order_relaxed) : nullptr;
}

/// The debt of a share in one token bucket, as of the construction.
class BucketDebt {
  public:
    using Rate = double (*)(const ShareSchedule&);

    BucketDebt(const ShareSchedule& schedule, TokenBucket& bucket, Rate rate, double amount = 0)
        : schedule_(schedule), bucket_(bucket), rate_(rate) {
        if (const double limit = rate(schedule); limit > 0)
            total_ = bucket.take(amount, limit, system_clock().monotonic_nanos());
    }
    /// Returns how long to wait next, or zero if the debt is paid.
    std::chrono::nanoseconds next_step() const {
        if (total_ == 0) return {};
        return std::min(kThrottleStep,
                        std::chrono::nanoseconds(bucket_.delay(total_, rate_(schedule_),
                                                               system_clock().monotonic_nanos())));
    }
    bool is_paid() const { return next_step().count() == 0; }

  private:
    const ShareSchedule& schedule_;
    TokenBucket& bucket_;
    const Rate rate_;
    double total_ = 0;
};

BucketDebt cpu_debt(ShareSchedule& schedule) {
    return {schedule, schedule.cpu,
            [](const ShareSchedule& of) { return of.cpu_nanos_per_second(); }};
}

double io_rate_of(const ShareSchedule& schedule) {
    return schedule.io_bytes_per_second();
}

double write_rate_of(const ShareSchedule& schedule) {
    return ShareScheduler::instance().write_rate(schedule);
}

BucketDebt io_debt(ShareSchedule& schedule, std::uint64_t more_bytes = 0) {
    return {schedule, schedule.io, io_rate_of, static_cast<double>(more_bytes)};
}

/// Blocks the thread, also under a fiber, while another thread takes its place in `pool`. Ends after `max_steps` steps.
void sleep_off(const BucketDebt& debt, WaitEvent event, const StatementUse& use, WorkerPool& pool,
               int max_steps = INT32_MAX) {
    if (debt.is_paid()) return;
    const SchedulerWait shown(&use, event);
    pool.block_thread(use, [&] {
        const SchedulerWait counted(nullptr, event, use.tenant);
        for (int step = 0; step < max_steps && !debt.is_paid() && !use.stop.is_cancelled(); ++step)
            std::this_thread::sleep_for(debt.next_step());
    });
}

Status wait_off(const BucketDebt& debt, WaitEvent event, const StatementUse& use) {
    if (debt.is_paid()) return {};
    CancelToken& cancel = cancel_token_of(use);
    if (WorkerPool* pool = Fiber::current() ? nullptr : WorkerPool::of_thread()) {
        sleep_off(debt, event, use, *pool);
        return cancel.check();
    }
    const SchedulerWait shown(&use, event, use.tenant);
    while (!debt.is_paid()) TRY(pause_for(debt.next_step(), &cancel));
    return {};
}

/// Pays for `bytes` in installments, so that a cancellation leaves no debt, and the share's small commits do not queue
/// behind a large one. Returns whether it had to wait.
Result<bool> pay_in_advance(ShareSchedule& schedule, TokenBucket& bucket, BucketDebt::Rate rate,
                            std::uint64_t bytes, WaitEvent event, const StatementUse& use) {
    std::optional<Waiting> shown;  // in place of the commit's event
    for (auto left = static_cast<double>(bytes); left > 0;) {
        const double part = std::min(left, rate(schedule) * TokenBucket::kBurstSeconds / 2);
        if (part <= 0) break;
        left -= part;
        const BucketDebt debt(schedule, bucket, rate, part);
        if (debt.is_paid()) continue;
        if (!shown) shown.emplace(event);
        TRY(wait_off(debt, event, use));
    }
    return shown.has_value();
}

bool is_displaced_from_loops(Tenant* tenant) {
    return tenant && ShareScheduler::of(tenant->share).is_displaced.load(std::memory_order_relaxed);
}

/// Queues the fiber at `executor`. A statement that only alternates with a few others shows no wait.
void requeue_fiber(Fiber& fiber, FiberExecutor& executor, const StatementUse* use) {
    const auto* pool = dynamic_cast<const WorkerPool*>(&executor);
    const SchedulerWait shown(pool && pool->is_crowded() ? use : nullptr, WaitEvent::kCpuQueue);
    fiber.move_to(executor);
}

void displace_fiber(Fiber& fiber, FiberExecutor& pool, const StatementUse* use) {
    ShareScheduler::instance().counters.displaced.fetch_add(1, std::memory_order_relaxed);
    fiber.scheduling().is_displaced = true;
    requeue_fiber(fiber, pool, use);
}

/// Paces a function call that does not reach pace_statement(). Its fiber cannot be suspended at an allocation, where it
/// may hold a mutex or use a thread-local variable, so its thread blocks instead.
void pace_long_call(bool is_allocating) {
    const StatementUse* use = StatementMeter::running_use();
    Tenant* tenant = tenant_of_statement(use);
    if (!tenant) return;
    charge_turn(true);
    WorkerPool* pool = WorkerPool::of_thread();
    if (Fiber* fiber = Fiber::current(); fiber && !pool)
        pool = dynamic_cast<WorkerPool*>(fiber->refuge_if_loop_is_taken());
    if (!pool) return;
    ShareSchedule& schedule = ShareScheduler::of(tenant->share);
    const int max_steps = is_allocating ? 1 : INT32_MAX;
    sleep_off(cpu_debt(schedule), WaitEvent::kCpuCap, *use, *pool, max_steps);
    sleep_off(io_debt(schedule), WaitEvent::kIoLimit, *use, *pool, max_steps);
    if (pool->is_shared()) pool->give_way(*use);
    charge_turn(true);  // the next slice begins now
}

[[maybe_unused]] const bool kPacesLongCalls =
    (StatementMeter::pacer = {is_long_call_due, pace_long_call}, true);

}  // namespace

Status await_rate_limits(const StatementUse& use) {
    Tenant* tenant = tenant_of_statement(&use);
    if (!tenant) return {};
    const ResourceLimits& limits = tenant->share.limits;
    if (limits.cpu_cap_percent.load(std::memory_order_relaxed) == 0 &&
        limits.io_bytes_per_second.load(std::memory_order_relaxed) == 0) [[likely]]
        return {};
    ShareSchedule& schedule = ShareScheduler::of(tenant->share);
    TRY(wait_off(cpu_debt(schedule), WaitEvent::kCpuCap, use));
    return wait_off(io_debt(schedule), WaitEvent::kIoLimit, use);
}

Status pace_statement(FiberExecutor* pool) {
    constexpr std::chrono::microseconds kDisplacedSlice{50};
    const StatementUse* use = StatementMeter::running_use();
    Fiber* fiber = Fiber::current();
    if (!fiber) {
        if (!use || uncharged_turn_nanos() < Fiber::kSlice.count()) return {};
        charge_turn();
        TRY(await_rate_limits(*use));
        if (WorkerPool* own = WorkerPool::of_thread(); own && own->is_shared()) own->give_way(*use);
        charge_turn();  // the next slice begins now
        return {};
    }
    if (use) TRY(await_rate_limits(*use));
    const std::chrono::nanoseconds ran = fiber->slice_time();
    if (ran >= Fiber::kSlice) {
        charge_turn();
        fiber->scheduling().is_displaced = false;
        TRY(admit_long_statement());
        requeue_fiber(*fiber, pool ? *pool : fiber->executor(), use);
    } else if (pool && ran >= kDisplacedSlice && !WorkerPool::of_thread() &&
               is_displaced_from_loops(tenant_of_statement(use))) {
        displace_fiber(*fiber, *pool, use);
    } else if (pool) {
        // A wait or a message to the client may have moved the fiber back to its I/O thread.
        fiber->leave_loop(*pool);
    }
    return {};
}

Status admit_long_statement() {
    Fiber* fiber = Fiber::current();
    StatementAdmission* admission = fiber ? fiber->scheduling().admission : nullptr;
    return admission ? admission->admit_if_long() : Status();
}

void pace_new_work(FiberExecutor& pool) {
    const StatementUse* use = StatementMeter::running_use();
    if (!is_displaced_from_loops(tenant_of_statement(use))) [[likely]]
        return;
    if (Fiber* fiber = Fiber::current(); fiber && !WorkerPool::of_thread())
        displace_fiber(*fiber, pool, use);
}

void charge_statement_io(std::uint64_t bytes) {
    Tenant* tenant = tenant_of_statement(StatementMeter::running_use());
    if (tenant && tenant->share.limits.io_bytes_per_second.load(std::memory_order_relaxed) > 0)
        io_debt(ShareScheduler::of(tenant->share), bytes);
}

Status pace_commit(std::uint64_t bytes) {
    const StatementUse* use = StatementMeter::running_use();
    Tenant* tenant = tenant_of_statement(use);
    if (!tenant || bytes == 0) return {};
    ShareSchedule& schedule = ShareScheduler::of(tenant->share);
    TRY(pay_in_advance(schedule, schedule.io, io_rate_of, bytes, WaitEvent::kIoLimit, *use));
    if (TRY(pay_in_advance(schedule, schedule.writes, write_rate_of, bytes,
                           WaitEvent::kWriteThrottle, *use)))
        ++ShareScheduler::instance().counters.delayed_commits;
    return {};
}

}  // namespace aerolith
