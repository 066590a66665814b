#pragma once

#include "api/auth/authenticator.h"
#include "api/sessions/session_pool.h"

namespace aerolith::api {

/// Implements Gateway for the local Instance.
class NodeGateway final : public Gateway {
  public:
    /// `threads` are the API's I/O threads. All arguments must outlive the gateway.
    NodeGateway(const ApiOptions& options, Instance& instance, const WireShared& wire,
                std::vector<FiberExecutor*> threads);
    /// Checks the options. Must be called first.
    Status open();
    /// Starts the fiber that closes idle sessions.
    void start();
    /// Makes run() and spawn() fail from now on.
    void begin_shutdown() { is_stopping_ = true; }
    /// Returns whether any work of run() or spawn() is unfinished.
    bool has_work() const { return fibers_ > 0; }
    /// Closes all sessions, blocking the thread. REQUIRES: start() was called, and no session is borrowed.
    void close();

    FiberExecutor& workers() const;

    Result<IdentityPtr> authenticate(std::string_view authorization,
                                     const ClientAddress& client) override;
    Status revalidate(const Identity& identity) override;
    Result<SessionLease> open_session(const Identity& identity) override;
    Result<SessionLease> borrow(const Identity& identity, CancelToken* cancel) override;
    Status run(const std::function<Status()>& work) override;
    bool spawn(std::function<void()> work) override;
    bool is_stopping() const override { return is_stopping_; }
    const std::string& database() const override { return options_.database; }
    const std::vector<std::string>& schemas() const override { return options_.schemas; }
    Result<std::string_view> exposed_schema(std::string_view name) const override;
    Instance& instance() override { return instance_; }

  private:
    Status catch_up();
    Result<std::shared_ptr<const Catalog>> local_catalog();
    bool start_fiber(std::function<void()> body);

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
