#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <mutex>

#include "common/result.h"
#include "common/stop_request.h"
#include "runtime/clock.h"

namespace aerolith {

class WaitNode;

/// A one-shot notification. Any thread may call set(); there can be at most one waiter at a time. The waiter may
/// destroy the event as soon as wait() has returned kReady.
class Event {
  public:
    Event() = default;
    Event(const Event&) = delete;
    Event& operator=(const Event&) = delete;

    void set();
    bool is_set() const { return state_.load(std::memory_order_acquire) == kSet; }
    /// Clears the event so that its owner can reuse it.
    /// REQUIRES: there is no waiter and no concurrent set().
    void reset() { state_.store(0, std::memory_order_relaxed); }

  private:
    friend class WaitNode;
    static constexpr std::uintptr_t kSet = 1;
    std::atomic<std::uintptr_t> state_{0};  // 0, kSet, or the WaitNode that waits
};

/// Why a statement is cancelled. A later enumerator takes precedence over an earlier one. kIdleInTransactionTimeout and
/// later reasons also terminate the session (severity FATAL).
enum class CancelReason : std::uint8_t {
    kNone,
    kStatementTimeout,  ///< can be dismissed, so it must not hide a user's request
    kResourceGroupTimeout,
    kUserRequest,
    kIdleInTransactionTimeout,
    kTransactionTimeout,
    kAdvisoryLocksLost,
    kRetainsMemory,  ///< the node needs the memory that the session keeps between statements
    kAdministrator,
    kShutdown
};

/// The cancellation state of a session. Any thread may cancel it. Running work checks it between batches, and waits are
/// interrupted immediately.
class CancelToken final : public StopRequest {
  public:
    CancelToken() = default;
    CancelToken(const CancelToken&) = delete;
    CancelToken& operator=(const CancelToken&) = delete;

    /// Cancels the statement and wakes all waiters, unless an equal or higher reason is already set.
    void cancel(CancelReason reason);
    /// Cancels like kUserRequest, but with error 53200: the server is low on memory and this statement is the largest
    /// consumer.
    void cancel_for_memory();
    bool is_cancelled_for_memory() const {
        return is_cancelled_for_memory_.load(std::memory_order_relaxed);
    }
    /// Resets the token for a new statement. Reasons that terminate the session are kept.
    void clear_statement();
    /// Resets the token if a statement timeout is its only cancellation.
    void dismiss_statement_timeout();
    CancelReason reason() const { return reason_.load(std::memory_order_acquire); }
    /// Sets a callback that runs whenever cancel() changes the reason, on the cancelling thread and under the token's
    /// lock. This is how an idle connection learns that it is terminated. nullptr removes the callback.
    void set_listener(std::function<void()> listener);
    /// Returns PostgreSQL's error for the cancellation reason, or OK if the token is not cancelled.
    Status check() const {
        if (!is_cancelled()) [[likely]]
            return {};
        return error();
    }
    Error error() const override;

  private:
    friend class WaitNode;
    std::atomic<bool> is_cancelled_for_memory_{false};
    std::mutex mutex_;
    WaitNode* waiters_ = nullptr;
    std::function<void()> listener_;
};

enum class WaitResult : std::uint8_t { kReady, kTimeout, kCancelled };

/// Waits until `event` is set, `deadline` passes or `cancel` is cancelled. Parks the calling fiber, or blocks the
/// thread outside a fiber; all waiting should use this function. A set event takes precedence over both other results,
/// and a timeout takes precedence over a cancellation only if it came first.
WaitResult wait(Event& event, Deadline deadline = Deadline::never(), CancelToken* cancel = nullptr);

/// Waits like wait() until `delay` has passed. Returns the error of `cancel` if that ends the wait.
Status pause_for(std::chrono::nanoseconds delay, CancelToken* cancel = nullptr);

/// Waits for `event` without a timeout or cancellation, for example for a commit that is already in the log.
void wait_uninterrupted(Event& event);

}  // namespace aerolith
