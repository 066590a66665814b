#include "api/sessions/session_pool.h"

#include "api/core/fibers.h"
#include "session/instance.h"

namespace aerolith::api {

void ReleaseSession::operator()(SqlSession* session) const {
    FiberExecutor& home = Fiber::current()->executor();
    const OnEventLoop on_loop(home, session->workers());
    session->pool().release(std::unique_ptr<SqlSession>(session));
    return_to(home);
}

/// REQUIRES: mutex_ is held.
bool SessionPool::try_reserve(Oid role) {
    if (static_cast<std::size_t>(std::ranges::count(reserved_, role)) >=
        capacity_ - reserved_.size())
        return false;
    reserved_.push_back(role);
    return true;
}

Status SessionPool::reserve(Oid role, CancelToken* cancel) {
    std::unique_lock lock(mutex_);
    if (try_reserve(role)) return {};
    Waiter waiter{role};
    const auto position = waiters_.insert(waiters_.end(), &waiter);
    lock.unlock();
    const WaitResult result = wait(waiter.admitted, Deadline::after(timeout_), cancel);
    lock.lock();
    if (waiter.admitted.is_set()) return {};
    waiters_.erase(position);
    if (cancel && result == WaitResult::kCancelled) return cancel->error();
    return Error(SqlState::kTooManyConnections, "timed out waiting for a free API session")
        .hint("Retry later, or raise the server option --api-max-sessions.");
}

void SessionPool::end_reservation(Oid role, std::unique_ptr<SqlSession> reusable) {
    const std::lock_guard lock(mutex_);
    if (reusable) idle_.push_back({std::move(reusable), system_clock().monotonic_nanos()});
    reserved_.erase(std::ranges::find(reserved_, role));
    Oid refused = kInvalidOid;  // keeps the scan of a long queue cheap
    for (auto next = waiters_.begin(); next != waiters_.end();) {
        if ((*next)->role == refused || !try_reserve((*next)->role)) {
            refused = (*next++)->role;
            continue;
        }
        (*next)->admitted.set();
        next = waiters_.erase(next);
    }
}

/// Removes and returns the most recently used match, or nullptr. Calls `matches` with mutex_ held.
template <class Predicate>
std::unique_ptr<SqlSession> SessionPool::take_idle(const Predicate& matches) {
    const std::lock_guard lock(mutex_);
    const auto found = std::find_if(idle_.rbegin(), idle_.rend(), matches);
    if (found == idle_.rend()) return nullptr;
    std::unique_ptr<SqlSession> session = std::move(found->session);
    idle_.erase(std::next(found).base());
    return session;
}

Result<std::unique_ptr<SqlSession>> SessionPool::start(const Login& login,
                                                       FiberExecutor& executor) {
    take_idle([&](const Idle& idle) {
        return &idle == &idle_.front() && idle_.size() + reserved_.size() > capacity_;
    }).reset();
    for (bool may_evict_others = true;;) {
        return_to(executor);
        auto started =
            instance_.start_session(login.session, executor, login.needs_login_attribute());
        if (started.ok()) return std::make_unique<SqlSession>(*this, std::move(*started), login);
        if (started.error().state() != SqlState::kTooManyConnections) return started.take_error();
        // Idle sessions count towards the connection limits of the role, the database and the server.
        if (take_idle(
                [&](const Idle& idle) { return idle.session->login_role() == login.role_id; }))
            continue;
        if (!std::exchange(may_evict_others, false) ||
            !take_idle([&](const Idle& idle) { return &idle == &idle_.front(); }))
            return started.take_error();
    }
}

Result<SessionLease> SessionPool::borrow(const Login& login, std::shared_ptr<const Catalog> catalog,
                                         FiberExecutor& executor, CancelToken* cancel) {
    TRY(reserve(login.role_id, cancel));
    Result<std::unique_ptr<SqlSession>> session = take_idle([&](const Idle& idle) {
        return &idle.session->executor() == &executor && idle.session->key() == login.session_key &&
               !idle.session->is_terminated();
    });
    if (!*session) session = start(login, executor);
    if (!session.ok()) {
        end_reservation(login.role_id, nullptr);
        return session.take_error();
    }
    SessionLease lease(session->release());
    TRY(lease->begin_request(login, std::move(catalog)));
    return lease;
}

void SessionPool::release(std::unique_ptr<SqlSession> session) {
    const Oid role = session->login_role();
    if (!session->end_request()) session.reset();
    end_reservation(role, std::move(session));
}

void SessionPool::close_idle(std::chrono::nanoseconds age) {
    const std::int64_t cutoff = system_clock().monotonic_nanos() - age.count();
    while (take_idle([&](const Idle& idle) {
        return idle.since_nanos <= cutoff || idle.session->is_terminated();
    }))
        continue;
}

}  // namespace aerolith::api
