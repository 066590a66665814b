#pragma once

#include "common/statement_meter.h"
#include "common/tenant.h"
#include "runtime/clock.h"

namespace aerolith {

/// Shows a wait for the scheduler in pg_stat_activity for its lifetime, unless the statement already shows a wait. Unlike
/// Waiting, it may be used by several workers of a statement at once.
class SchedulerWait {
  public:
    /// If `tenant` is not null, adds the duration to its TenantUsage::wait_nanos.
    SchedulerWait(const StatementUse* use, WaitEvent event, Tenant* tenant = nullptr)
        : use_(use), event_(event), tenant_(tenant) {
        WaitEvent none = WaitEvent::kNone;
        if (use_ && !use_->wait_event.compare_exchange_strong(none, event)) use_ = nullptr;
        if (tenant_) since_ = system_clock().monotonic_nanos();
    }
    ~SchedulerWait() {
        if (use_) use_->wait_event.compare_exchange_strong(event_, WaitEvent::kNone);
        if (tenant_) tenant_->usage.wait_nanos += system_clock().monotonic_nanos() - since_;
    }
    SchedulerWait(const SchedulerWait&) = delete;
    SchedulerWait& operator=(const SchedulerWait&) = delete;

  private:
    const StatementUse* use_;
    WaitEvent event_;
    Tenant* const tenant_;
    std::int64_t since_ = 0;
};

/// Waits while the share of `use` is above its CPU cap or its I/O limit. Returns the error of a cancellation.
Status await_rate_limits(const StatementUse& use);

}  // namespace aerolith
