#include "api/sessions/gateway.h"

#include "api/core/fibers.h"
#include "session/instance_parts.h"
#include "wire/shared.h"

namespace aerolith::api {

static Error gateway_is_stopping() {
    return Error(SqlState::kAdminShutdown, "the database system is shutting down");
}

Gateway::Gateway(const ApiOptions& options, Instance& instance, const WireShared& wire,
                 std::vector<FiberExecutor*> threads)
    : options_(options),
      instance_(instance),
      wire_(wire),
      threads_(std::move(threads)),
      authenticator_(options, instance, wire),
      pool_(instance,
            static_cast<std::size_t>(
                std::min(options.max_sessions, (instance.options().max_connections + 1) / 2)),
            std::chrono::seconds(options.timeout_seconds)) {}

Status Gateway::open() {
    for (const std::string& schema : options_.schemas)
        if (schema.empty() || schema.starts_with("pg_") || schema == "aerolith" ||
            schema == "information_schema")
            return error(SqlState::kConfigFileError, "cannot expose schema \"{}\" through the API",
                         schema)
                .hint("List only user schemas in --api-schemas.");
    return authenticator_.open();
}

void Gateway::start() {
    Fiber::start(workers(), [this] {
        constexpr std::chrono::seconds kInterval{1}, kMaxIdleTime{30};
        while (wait(closing_, Deadline::after(kInterval)) == WaitResult::kTimeout)
            pool_.close_idle(kMaxIdleTime);
        pool_.close_idle({});
        closed_.set();
    });
}

void Gateway::close() {
    closing_.set();
    wait_uninterrupted(closed_);
}

FiberExecutor& Gateway::workers() const {
    return *instance_.parts().workers;
}

/// Waits until this node has applied all commits, so that a revocation on another node takes effect at once.
Status Gateway::catch_up(const SessionOptions& asked) {
    if (is_stopping_) return gateway_is_stopping();
    TRY(instance_.parts().await_roles(asked));
    return {};
}

Result<CatalogPtr> Gateway::local_catalog(const std::string& name) {
    CatalogPtr catalog = TRY(instance_.parts().catalog(kPostgresDatabase));
    const DatabaseDescriptor* database = catalog->find_database(name);
    if (database && database->oid != kPostgresDatabase) {
        catalog = TRY(instance_.parts().catalog(database->oid));
        database = catalog->find_database(name);
    }
    if (database) return catalog;
    return error(SqlState::kInvalidCatalogName, "database \"{}\" does not exist", name);
}

Result<IdentityPtr> Gateway::authenticate(std::string_view authorization,
                                          const ClientAddress& client,
                                          const SessionTarget& target) {
    const OnEventLoop on_loop(Fiber::current()->executor(), workers());
    TRY(target.reads_locally ? catch_up({.user = user_of_basic_credentials(authorization),
                                         .settings = {{"read_from", "local"}}})
                             : catch_up());
    // A client must not learn whether the database of its choice exists before its password is checked.
    const CatalogPtr catalog =
        TRY(target.database.empty() ? local_catalog(options_.database)
                                    : instance_.parts().catalog(kPostgresDatabase));
    LoginPtr login = TRY(authenticator_.authenticate(authorization, client, target, *catalog));
    TRY(instance_.parts().check_accepts_connections(*catalog->role(login->role_id)));
    return IdentityPtr(std::move(login));
}

Status Gateway::revalidate(const Identity& identity) {
    const CatalogPtr catalog = TRY(local_catalog(login_of(identity).session.database));
    TRY(authenticator_.refresh(login_of(identity), *catalog));
    return {};
}

Result<SessionLease> Gateway::open_session(const Identity& identity) {
    TRY(catch_up());
    return borrow(identity, nullptr);
}

Result<SessionLease> Gateway::borrow(const Identity& identity, CancelToken* cancel) {
    FiberExecutor* current = &Fiber::current()->executor();
    FiberExecutor& executor = std::ranges::count(threads_, current) > 0 ? *current : workers();
    const OnEventLoop on_loop(executor, workers());
    CatalogPtr catalog = TRY(local_catalog(login_of(identity).session.database));
    const LoginPtr updated = TRY(authenticator_.refresh(login_of(identity), *catalog));
    SessionLease session = TRY(pool_.borrow(updated ? *updated : login_of(identity),
                                            std::move(catalog), executor, cancel));
    // Instance::terminate_sessions() may have run before this session started.
    if (is_stopping_) return gateway_is_stopping();
    return session;
}

bool Gateway::spawn(std::function<void()> work) {
    ++fibers_;  // Counted before the check, so that shutdown cannot miss the fiber.
    if (is_stopping_) {
        --fibers_;
        return false;
    }
    const Unmetered unmetered;
    Fiber::start(
        *threads_[next_thread_++ % threads_.size()], [this, work = std::move(work)]() mutable {
            const Status status = run_handler(workers(), [&] {
                work();
                return Status();
            });
            if (!status.ok())
                wire_.log(Severity::kError, "API task failed: " + status.error().message());
            work = nullptr;  // Its captures must be destroyed before shutdown continues.
            --fibers_;
        });
    return true;
}

Result<std::string_view> Gateway::exposed_schema(std::string_view name) const {
    for (const std::string& schema : options_.schemas)
        if (name.empty() || name == schema) return std::string_view(schema);
    return error(SqlState::kInvalidSchemaName, "schema \"{}\" is not exposed", name)
        .hint("The server option --api-schemas lists the exposed schemas.");
}

}  // namespace aerolith::api
