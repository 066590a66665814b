#include "server/migrate/waiting.h"

#include <poll.h>
#include <signal.h>

#include <algorithm>
#include <atomic>

namespace aerolith::migrate {

namespace {

constexpr int kMaxPollMillis = 1000;

std::atomic<bool> interrupt_pending = false;

}  // namespace

void catch_interrupts() {
    struct sigaction action {};
    action.sa_handler = [](int) { interrupt_pending = true; };
    action.sa_flags = static_cast<int>(SA_RESETHAND);
    for (const int number : {SIGINT, SIGTERM, SIGHUP}) sigaction(number, &action, nullptr);
    // Ctrl-C also ends a program that reads our output.
    signal(SIGPIPE, SIG_IGN);
}

Status check_interrupt() {
    if (interrupt_pending.exchange(false)) return Error(SqlState::kQueryCanceled, "interrupted");
    return {};
}

Status poll_until(std::string_view event, Deadline deadline,
                  const std::function<Result<bool>()>& condition) {
    for (int millis = 4;; millis = std::min(millis + millis / 4, kMaxPollMillis)) {
        if (TRY(condition())) return {};
        if (deadline.passed())
            return error(SqlState::kLockNotAvailable, "timed out waiting for {}", event);
        poll(nullptr, 0, millis);
    }
}

}  // namespace aerolith::migrate
