#include "session/jobs/job_session.h"

#include "catalog/predefined_roles.h"
#include "common/metered.h"
#include "common/scoped_value.h"
#include "runtime/fiber.h"
#include "session/backend/backend.h"
#include "session/feature.h"
#include "types/datetime/epoch.h"

namespace aerolith {

Result<std::unique_ptr<Backend>> connect_job(const DatabaseDescriptor& database,
                                             const RoleDescriptor& role, std::uint64_t job,
                                             Instance::Parts& node) {
    SessionOptions options{role.name, database.name, fmt::format("job {}", job)};
    auto session = std::make_unique<Backend>(node, std::move(options), database.oid, role.oid,
                                             *node.workers, node.new_process_id());
    TRY(session->settings().start(database, role));
    node.enter(session->process(), 0);
    return session;
}

namespace {

Result<std::unique_ptr<Backend>> open_session(const StoredJob& job, Instance::Parts& node) {
    const JobOrigin& origin = job.origin;
    const CatalogPtr shared = TRY(node.catalog(kPostgresDatabase));
    const auto database = shared->databases().find(origin.database);
    const RoleDescriptor* role = shared->role(origin.session_role);
    if (database == shared->databases().end() || !role || !shared->role(origin.role))
        return Error(SqlState::kUndefinedObject,
                     "cannot resume job: its database or role has been dropped");
    auto session = TRY(connect_job(*database->second, *role, job.record.number, node));
    const Oid charged = origin.role == kDatabaseOwnerRole ? database->second->owner : origin.role;
    if (role->superuser || role->oid == kDatabaseOwnerRole)
        node.charge(session->process().use, {charged, origin.database});
    for (const auto& [name, value] : origin.settings)
        TRY(session->settings().set_initial(name, value));
    TRY(session->features().check(&SessionHooks::start, false));
    return session;
}

Status resume_in(Backend& session, DurableJob& job) {
    const JobOrigin& origin = job.stored().origin;
    const ScopedValue frame(session.frame(), StatementFrame{.is_sole_statement = true});
    session.process().set_activity("active", origin.statement, system_clock().wall_micros());
    TRY(session.transaction_state().ensure());
    TRY(session.transaction().begin_statement());
    TRY(session.refresh_catalog());
    session.become(origin.role);
    session.eval().set_statement_time(job.stored().record.started - kUnixMicrosAt2000);
    const SessionEval::Away away = session.away();
    const TablesInUse::DdlScope statement(session.runner().tables_in_use());
    const std::string& name = job.stored().record.kind;
    const JobKind* kind = find_job_kind(name);
    if (!kind)
        return error(SqlState::kFeatureNotSupported,
                     "job kind \"{}\" is not supported by this server version", name);
    return kind->resume(session, job);
}

Status run(DurableJob& job, Instance::Parts& node) {
    const std::unique_ptr<Backend> session = TRY(open_session(job.stored(), node));
    return metered(session->process().meter, [&] { return resume_in(*session, job); });
}

/// Returns true for transient errors, such as a missing leader or a shutdown, which do not fail the job.
bool may_pass(const Error& failure) {
    return failure.state() == SqlState::kSerializationFailure ||
           failure.state() == SqlState::kCannotConnectNow ||
           failure.state() == SqlState::kAdminShutdown;
}

}  // namespace

Status run_in_side_session(const DatabaseDescriptor& database, const RoleDescriptor& role,
                           std::uint64_t job, SessionContext& caller,
                           const std::function<Status(Backend&)>& work) {
    Instance::Parts& node = caller.parts();
    const std::unique_ptr<Backend> session = TRY(connect_job(database, role, job, node));
    node.charge(session->process().use, id_of_tenant(caller.process().use.tenant));
    const std::string statement(caller.process().use.text);
    session->process().set_activity("active", statement, system_clock().wall_micros());
    Status done;
    Event has_ended;
    Fiber::start(*node.workers, [&] {
        done = metered(session->process().meter, [&] {
            const ScopedValue frame(session->frame(), StatementFrame{.is_sole_statement = true});
            session->eval().set_statement_time(session->eval().clock_time());
            const SessionEval::Away away = session->away();
            return work(*session);
        });
        session->transaction_state().rollback();
        has_ended.set();
    });
    CancelToken& cancel = caller.cancel_token();
    if (wait(has_ended, Deadline::never(), &cancel) == WaitResult::kCancelled) {
        session->cancel_token().cancel(cancel.reason());
        wait_uninterrupted(has_ended);
    }
    // Terminating only the side session must not end the caller's connection.
    if (!done.ok() && !cancel.is_cancelled()) done.error().diagnostic().severity = Severity::kError;
    return done;
}

void run_in_session(DurableJob& job, Instance::Parts& node) {
    Status done;
    Event has_ended;
    Fiber::start(*node.workers, [&] {
        done = run(job, node);
        has_ended.set();
    });
    wait_uninterrupted(has_ended);
    if (!done.ok() && !job.has_run() && !may_pass(done.error())) {
        CancelToken never;
        done = job.run(never, [&] { return std::move(done); });
    }
    node.report(done.ok() ? Severity::kLog : Severity::kWarning,
                fmt::format("job {}: {}", job.stored().record.number,
                            done.ok() ? "done" : done.error().message()));
}

}  // namespace aerolith
