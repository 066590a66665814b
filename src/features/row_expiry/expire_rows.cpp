#include "features/row_expiry/row_expiry.h"

#include "ddl/access/authorize.h"
#include "ddl/access/scoped_role_switch.h"
#include "session/backend/backend.h"
#include "session/jobs/job_session.h"
#include "session/routines/routine_calls.h"
#include "session/session_function.h"
#include "session/state/statement_support.h"

namespace aerolith {
namespace {

/// The job commits in a session of its own, which must not have to wait for the caller's locks.
Status check_may_run_job(SessionContext& session) {
    TRY(require_writable("aerolith.expire_rows()", session));
    if (session.in_transaction_block() || session.call_stack().is_running() ||
        session.transaction().has_writes())
        return Error(
            SqlState::kActiveSqlTransaction,
            "aerolith.expire_rows() cannot run inside a transaction block, a function or a "
            "statement that writes");
    // An expiration expression that calls the function would open sessions without end.
    return check_unrestricted("execute aerolith.expire_rows()", session);
}

Result<Value> expire_rows(SessionContext& session, const std::vector<Value>& arguments) {
    const CatalogPtr catalog = session.catalog_state().current();
    const RelationPtr table = catalog->relation(oid_at(arguments, 0));
    if (!table)
        return error(SqlState::kUndefinedTable, "table with OID {} does not exist",
                     oid_at(arguments, 0));
    TRY(require_owner(*table, session));
    if (!table->expiry)
        return error(SqlState::kObjectNotInPrerequisiteState, "table \"{}\" has no {}", table->name,
                     kExpirationExpression);
    TRY(check_may_run_job(session));
    const RoleDescriptor* owner = catalog->role(table->owner);
    if (!owner)
        return error(SqlState::kUndefinedObject, "role {} was concurrently dropped", table->owner);
    const std::unique_ptr<DurableJob> job =
        make_expiry_job(*table, session.database(), false, session.storage());
    std::uint64_t deleted = 0;
    TRY(run_in_side_session(*catalog->databases().at(session.database()), *owner,
                            job->stored().record.number, session, [&](Backend& side) -> Status {
                                TRY(side.features().check(&SessionHooks::start, false));
                                deleted = TRY(run_expiry(*job, side, side.transaction_state(),
                                                         side.runner()));
                                return {};
                            }));
    return Value::int8(static_cast<std::int64_t>(deleted));
}

constexpr FunctionSpec kExpiryCalls[] = {
    volatile_call<expire_rows>(
        15126, "aerolith.expire_rows(regclass) -> bigint",
        "Runs the row expiry job of a table now; returns the number of rows deleted."),
};

}  // namespace

std::span<const FunctionSpec> expiry_calls() {
    return kExpiryCalls;
}

}  // namespace aerolith
