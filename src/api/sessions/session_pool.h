#pragma once

#include <list>
#include <mutex>

#include "api/sessions/sql_session.h"

namespace aerolith::api {

/// Lends at most `capacity` sessions. A role gets half of those that the others leave, so that its slow requests cannot
/// starve them. Further requests wait in order of arrival. Thread-safe; must be called on fibers.
class SessionPool {
  public:
    SessionPool(Instance& instance, std::size_t capacity, std::chrono::seconds timeout)
        : instance_(instance), capacity_(capacity), timeout_(timeout) {}

    /// Returns a session that runs on `executor`. Fails with 53300 if none becomes available within the timeout.
    Result<SessionLease> borrow(const Login& login, std::shared_ptr<const Catalog> catalog,
                                FiberExecutor& executor, CancelToken* cancel);
    /// Takes back a session. Called by SessionLease.
    void release(std::unique_ptr<SqlSession> session);
    /// Closes the idle sessions that are terminated or have been unused for `age`.
    void close_idle(std::chrono::nanoseconds age);
    /// Returns whether any session is borrowed. Needs no fiber.
    bool is_in_use() {
        const std::lock_guard lock(mutex_);
        return !reserved_.empty();
    }

  private:
    struct Idle {
        std::unique_ptr<SqlSession> session;
        std::int64_t since_nanos = 0;
    };
    struct Waiter {
        Oid role = kInvalidOid;
        Event admitted;
    };

    bool try_reserve(Oid role);
    Status reserve(Oid role, CancelToken* cancel);
    void end_reservation(Oid role, std::unique_ptr<SqlSession> reusable);
    template <class Predicate>
    std::unique_ptr<SqlSession> take_idle(const Predicate& matches);
    Result<std::unique_ptr<SqlSession>> start(const Login& login, FiberExecutor& executor);

    Instance& instance_;
    const std::size_t capacity_;
    const std::chrono::seconds timeout_;

    std::mutex mutex_;
    std::vector<Idle> idle_;     // the most recently used is last
    std::vector<Oid> reserved_;  // the role of each borrowed session
    std::list<Waiter*> waiters_;
};

}  // namespace aerolith::api
