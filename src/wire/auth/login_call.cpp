#include "wire/auth/login_call.h"

#include "runtime/thread_priority.h"

namespace aerolith {

Error login_timeout_error() {
    return Error(SqlState::kQueryCanceled, "canceling authentication due to timeout");
}

Status LoginCalls::start_and_wait(CancelToken& cancel, std::function<void()> call) {
    constexpr int kMaxAbandonedCalls = 100;
    if (cancel.is_cancelled()) return login_timeout_error();
    if (abandoned_.load() >= kMaxAbandonedCalls)
        return error(SqlState::kTooManyConnections, "too many logins are waiting for {}", service_);
    struct Progress {
        Event done;
        std::atomic<bool> has_one_side_left{false};
    };
    const auto progress = std::make_shared<Progress>();
    start_thread([this, progress, call = std::move(call)] {
        call();
        if (progress->has_one_side_left.exchange(true)) --abandoned_;
        progress->done.set();
    }).detach();
    if (wait(progress->done, Deadline::never(), &cancel) == WaitResult::kReady) return {};
    if (!progress->has_one_side_left.exchange(true)) ++abandoned_;
    return login_timeout_error();
}

}  // namespace aerolith
