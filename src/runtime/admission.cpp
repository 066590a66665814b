#include "runtime/admission.h"

#include "runtime/fiber.h"
#include "runtime/scheduler_wait.h"
#include "runtime/share_scheduler.h"
#include "runtime/statement_cancel.h"

namespace aerolith {
namespace {

Error admission_queue_full(bool is_concurrency, std::int64_t limit, std::int64_t max_queued,
                           bool has_own_bound) {
    return Error(SqlState::kInsufficientResources, "too many statements are waiting for admission")
        .detail(fmt::format("The {} may run {} {}statements at a time on this node, and {} more "
                            "may wait.",
                            is_concurrency ? "resource group" : "role or its resource group", limit,
                            is_concurrency ? "" : "long ", max_queued))
        .hint(fmt::format(
            "Retry later, use fewer connections, or raise {} or {}.",
            is_concurrency ? "concurrency of the resource group" : "aerolith.max_long_statements",
            has_own_bound ? "the group's queue_length" : "aerolith.max_queued_statements"));
}

}  // namespace

StatementAdmission::StatementAdmission(const StatementUse& use, const Applicant& applicant)
    : use_(use),
      applicant_(applicant),
      fiber_(Fiber::current()),
      cpu_nanos_before_(use.cpu_nanos.load(std::memory_order_relaxed)) {
    if (fiber_) outer_ = std::exchange(fiber_->scheduling().admission, this);
    if (Tenant* tenant = use.tenant.load(std::memory_order_relaxed))
        schedule_ = &ShareScheduler::of(tenant->share);
}

StatementAdmission::~StatementAdmission() {
    if (fiber_) fiber_->scheduling().admission = outer_;
    if (ticket_) schedule_->statements.leave(*ticket_, system_clock().monotonic_nanos());
    if (long_ticket_)
        schedule_->long_statements.leave(*long_ticket_, system_clock().monotonic_nanos());
    // A Waiting that overlapped with a worker's SchedulerWait may have restored the worker's event.
    use_.wait_event.store(WaitEvent::kNone, std::memory_order_relaxed);
}

Status StatementAdmission::admit() {
    if (!schedule_) return {};
    const std::int64_t limit = schedule_->share.limits.concurrency.load(std::memory_order_relaxed);
    const bool is_limited =
        limit > 0 || schedule_->cpu_nanos_per_second() > 0 || schedule_->io_bytes_per_second() > 0;
    if (!is_limited || applicant_.is_exempt()) return {};
    if (limit > 0) TRY(pass(schedule_->statements, ticket_, limit, true));
    return await_rate_limits(use_);
}

Status StatementAdmission::admit_if_long() {
    if (!schedule_ || is_long_ ||
        use_.cpu_nanos.load(std::memory_order_relaxed) - cpu_nanos_before_ < kLongNanos)
        return {};
    is_long_ = true;
    if (applicant_.is_exempt() || applicant_.is_of_administrator()) return {};
    return pass(schedule_->long_statements, long_ticket_,
                ShareScheduler::instance().long_statement_limit(*schedule_), false);
}

Status StatementAdmission::pass(StatementGate& gate, std::optional<StatementGate::Ticket>& ticket,
                                std::int64_t limit, bool is_concurrency) {
    ShareScheduler& scheduler = ShareScheduler::instance();
    const std::int64_t own_bound = schedule_->share.limits.queue_length;
    const std::int64_t max_queued =
        own_bound > 0 ? own_bound : scheduler.max_queued_statements.load();
    ticket.emplace(use_, applicant_.may_hold_locks());
    if (!gate.enter(*ticket, limit, max_queued, system_clock().monotonic_nanos())) {
        ticket.reset();
        ++scheduler.counters.rejected;
        return admission_queue_full(is_concurrency, limit, max_queued, own_bound > 0);
    }
    ShareScheduler::of(schedule_->share);  // so that the gate is reviewed
    if (ticket->admitted.is_set()) return {};
    ++scheduler.counters.queued;
    const SchedulerWait shown(
        &use_, is_concurrency ? WaitEvent::kConcurrencyQueue : WaitEvent::kAdmissionQueue,
        use_.tenant);
    CancelToken& cancel = cancel_token_of(use_);
    wait(ticket->admitted, Deadline::never(), &cancel);
    return cancel.check();
}

}  // namespace aerolith
