#pragma once

#include "api/auth/authenticator.h"
#include "api/sessions/session_pool.h"

namespace aerolith::api {

/// Authenticates clients and lends them sessions, for any transport. Thread-safe. authenticate(), revalidate() and
/// open_session() must be called on a fiber; other threads get one from spawn().
class Gateway {
  public:
    /// `threads` are the API's I/O threads; without any, sessions run on the workers and spawn() is not available.
    /// All arguments must outlive the gateway.
    Gateway(const ApiOptions& options, Instance& instance, const WireShared& wire,
            std::vector<FiberExecutor*> threads);
    /// Checks the options. Must be called first.
    Status open();
    /// Starts the fiber that closes idle sessions.
    void start();
    /// Makes spawn() fail from now on.
    void begin_shutdown() { is_stopping_ = true; }
    /// Returns whether any work of spawn() is unfinished.
    bool has_work() const { return fibers_ > 0; }
    bool has_borrowed_sessions() { return pool_.is_in_use(); }
    /// Closes all sessions, blocking the thread. REQUIRES: start() was called, and no session is borrowed.
    void close();

    FiberExecutor& workers() const;

    /// Verifies the value of an Authorization header: "Basic ...", "Bearer ..." with an API token or a JWT, or empty
    /// for the anonymous role. Call it once per request, because it also charges the role's rate limit. Fails with
    /// 28P01 or 28000, and with 53400 above the rate limit.
    Result<IdentityPtr> authenticate(std::string_view authorization, const ClientAddress& client,
                                     const SessionTarget& target = {});
    /// Fails with 28000 if the credential has expired or was revoked or changed, or the role may no longer connect.
    /// Uses only this node's catalog. Long-lived streams call it before they deliver data.
    Status revalidate(const Identity& identity);
    /// Revalidates `identity` and lends a session of its role, with its claims.
    Result<SessionLease> open_session(const Identity& identity);

    /// Starts `work` on a fiber with memory accounting. Shutdown waits for it. Returns false, without running it,
    /// during shutdown.
    bool spawn(std::function<void()> work);
    bool is_stopping() const { return is_stopping_; }

    /// Returns the exposed schemas. There is at least one, and the first is the default.
    const std::vector<std::string>& schemas() const { return options_.schemas; }
    /// Returns the exposed schema `name`, or the default one if `name` is empty. Fails with 3F000 for any other.
    Result<std::string_view> exposed_schema(std::string_view name) const;
    Instance& instance() { return instance_; }

    /// Like open_session(), but relies on a recent authenticate() to have caught up with the leader. `cancel`, if not
    /// null, ends the wait for a free session.
    Result<SessionLease> borrow(const Identity& identity, CancelToken* cancel);

  private:
    Status catch_up(const SessionOptions& asked = {});
    Result<std::shared_ptr<const Catalog>> local_catalog(const std::string& name);

    const ApiOptions& options_;
    Instance& instance_;
    const WireShared& wire_;
    const std::vector<FiberExecutor*> threads_;
    Authenticator authenticator_;
    SessionPool pool_;
    std::atomic<bool> is_stopping_{false};
    std::atomic<std::size_t> fibers_{0}, next_thread_{0};
    Event closing_, closed_;
};

}  // namespace aerolith::api
