#include "session/state/transaction_timer.h"

#include <mutex>

#include "common/unmetered.h"

namespace aerolith {

struct TransactionTimer::Alarm {
    std::mutex mutex;
    CancelToken* token = nullptr;  // null once the timer is stopped
    TimerId timer = 0;
};

void TransactionTimer::update() noexcept {
    const bool should_run = is_open_ && limit_.count() > 0;
    if (should_run == (alarm_ != nullptr)) return;
    const Unmetered unmetered;
    if (!should_run) {
        const std::shared_ptr<Alarm> alarm = std::move(alarm_);
        const std::lock_guard lock(alarm->mutex);
        alarm->token = nullptr;
        if (alarm->timer)
            executor_.post(
                [&executor = executor_, timer = alarm->timer] { executor.cancel_timer(timer); });
        return;
    }
    alarm_ = std::make_shared<Alarm>();
    alarm_->token = &token_;
    const auto expire = [alarm = alarm_] {
        const std::lock_guard lock(alarm->mutex);
        if (alarm->token) alarm->token->cancel(CancelReason::kTransactionTimeout);
    };
    executor_.post([&executor = executor_, alarm = alarm_, limit = limit_, expire] {
        const std::lock_guard lock(alarm->mutex);
        if (alarm->token) alarm->timer = executor.schedule_after(limit, expire);
    });
}

}  // namespace aerolith
