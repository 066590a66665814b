// The functions of the extension pg_cron. Their messages and SQLSTATEs are those of pg_cron 1.6.
#include "ddl/access/authorize.h"
#include "ddl/access/resource_group_access.h"
#include "ddl/access/scoped_role_switch.h"
#include "executor/operator.h"
#include "extensions/support/definitions.h"
#include "features/cron/cron_session.h"
#include "jobs/cron_schedule.h"
#include "session/routines/routine_calls.h"
#include "session/run/statement_runner.h"
#include "session/session_function.h"

namespace aerolith {
namespace {

Result<RelationPtr> cron_job_table(CatalogView& session) {
    RelationPtr table = TRY(find_cron_jobs(session.catalog(), session.database()));
    if (table) return table;
    return Error(SqlState::kObjectNotInPrerequisiteState, "pg_cron extension not loaded");
}

/// Runs `sql` as the owner of cron.job. Returns the first value of its result, or NULL if it has no rows.
Result<Value> run_as_cron_owner(std::string_view sql, const std::vector<Value>& parameters,
                                SessionContext& session, StatementRunner& runner) {
    const ScopedRoleSwitch owner(TRY(cron_job_table(session))->owner, session);
    TRY(owner.use_safe_search_path());
    const auto unattended = session.call_stack().allow_only_trusted_triggers();
    const PreparedPtr prepared = TRY(runner.planner().prepare_generated(sql, parameters));
    CollectTarget result;
    TRY(runner.run_embedded(*prepared, parameters, false, result, nullptr));
    for (const Chunk& chunk : result.chunks)
        if (chunk.size > 0) return chunk.columns[0].value(0);
    return no_text();
}

bool caller_is_superuser(CatalogView& session) {
    return authority_of(session).is_superuser(session.current_role());
}

Value caller_name(CatalogView& session) {
    return Value::text(session.eval().current_user());
}

Status check_cron_schedule(const Value& schedule) {
    if (schedule.is_null() || CronSchedule::parse(schedule.as<std::string_view>())) return {};
    return error(SqlState::kInvalidParameterValue, "invalid schedule: {}",
                 schedule.as<std::string_view>())
        .hint("Use cron format (e.g. 5 4 * * *), or interval format '[1-59] seconds'");
}

/// Checks that a job may run as `user`, or as the caller if that is NULL, in `database` unless that is NULL. `action`
/// completes the message "must be superuser to ...".
Status check_cron_login(const Value& user, const Value& database, std::string_view action,
                        SessionContext& session) {
    TRY(require_existing_role(session));
    // The session of a job could set any claims.
    TRY(session.roles().check_not_shared("schedule a job"));
    const RoleDescriptor* role = session.catalog().role(session.current_role());
    if (!user.is_null()) {
        if (!role->superuser)
            return error(SqlState::kInternalError, "must be superuser to {}", action);
        const auto name = user.as<std::string_view>();
        role = session.catalog().find_role(name);
        if (!role) return error(SqlState::kInternalError, "role \"{}\" does not exist", name);
        if (!role->can_login)
            return error(SqlState::kInternalError, "role \"{}\" can not log in", name)
                .detail("Jobs may only be run by roles that have the LOGIN attribute.");
    }
    TRY(check_same_resource_group(*role, "schedule jobs as", session));
    if (role->superuser &&
        session.parts().setting_files->value("cron.enable_superuser_jobs") == "off")
        return Error(SqlState::kInsufficientPrivilege, "cannot schedule jobs as superuser")
            .detail(
                "Scheduling jobs as superuser is disallowed when cron.enable_superuser_jobs is set "
                "to off.");
    if (database.is_null()) return {};
    const auto name = database.as<std::string_view>();
    const DatabaseDescriptor* found = session.catalog().find_database(name);
    if (!found) return undefined_database(name);
    if (authority_of(session).on(role->oid, *found) & privilege::kConnect) return {};
    return error(SqlState::kInternalError, "User {} does not have CONNECT privilege on {}",
                 role->name, name);
}

// A superuser owns cron.job, so the storage quota of a job's role does not count the job.
constexpr std::size_t kMaxJobTextBytes = 16 << 10;
constexpr std::int64_t kMaxJobsPerRole = 100;

Status check_cron_text(const Value& text, SessionContext& session) {
    if (text.is_null() || text.as<std::string_view>().size() <= kMaxJobTextBytes ||
        caller_is_superuser(session))
        return {};
    return error(SqlState::kProgramLimitExceeded,
                 "name, schedule or command of a job is longer than {} bytes", kMaxJobTextBytes)
        .hint("Put a long command into a procedure.");
}

Status check_cron_job_count(const Value& name, SessionContext& session, StatementRunner& runner) {
    if (caller_is_superuser(session)) return {};
    const Value others = TRY(run_as_cron_owner(
        "SELECT count(*) FROM cron.job WHERE username = $1 AND (jobname = $2) IS NOT TRUE",
        {caller_name(session), name}, session, runner));
    if (others.as<std::int64_t>() < kMaxJobsPerRole) return {};
    return error(SqlState::kProgramLimitExceeded, "a role cannot have more than {} jobs",
                 kMaxJobsPerRole)
        .hint("Remove a job with cron.unschedule().");
}

/// `job` has the leading arguments of cron.schedule_in_database(). A NULL name always adds a job.
Result<Value> put_cron_job(std::vector<Value> job, SessionContext& session,
                           StatementRunner& runner) {
    job.resize(6, no_text());
    Value &database = job[3], &user = job[4], &active = job[5];
    if (database.is_null()) database = Value::text(session.database_name());
    if (active.is_null()) active = Value::boolean(true);
    for (const std::size_t i : {0u, 1u, 2u}) TRY(check_cron_text(job[i], session));
    TRY(check_cron_schedule(job[1]));
    TRY(check_cron_login(user, database, "create a job for another role", session));
    TRY(check_cron_job_count(job[0], session, runner));
    if (user.is_null()) user = caller_name(session);
    return run_as_cron_owner(
        "INSERT INTO cron.job (jobname, schedule, command, database, username, active) "
        "VALUES ($1, $2, $3, $4, $5, $6) ON CONFLICT (jobname, username) DO UPDATE SET "
        "schedule = excluded.schedule, command = excluded.command, database = excluded.database "
        "RETURNING jobid",
        job, session, runner);
}

Result<Value> schedule_unnamed(SessionContext& session, StatementRunner& runner,
                               const std::vector<Value>& arguments) {
    return put_cron_job({no_text(), arguments[0], arguments[1]}, session, runner);
}

Result<Value> schedule_named(SessionContext& session, StatementRunner& runner,
                             const std::vector<Value>& arguments) {
    constexpr std::string_view kRequired[] = {"job_name", "schedule", "command"};
    for (std::size_t i = 0; i < std::size(kRequired); ++i)
        if (arguments[i].is_null())
            return error(SqlState::kInternalError, "{} can not be NULL", kRequired[i]);
    return put_cron_job(arguments, session, runner);
}

Result<Value> alter_cron_job(SessionContext& session, StatementRunner& runner,
                             const std::vector<Value>& arguments) {
    if (arguments[0].is_null()) return Error(SqlState::kInternalError, "job_id can not be NULL");
    TRY(check_cron_login(arguments[4], arguments[3], "alter username", session));
    for (const std::size_t i : {1u, 2u}) TRY(check_cron_text(arguments[i], session));
    TRY(check_cron_schedule(arguments[1]));
    if (std::all_of(arguments.begin() + 1, arguments.end(), std::mem_fn(&Value::is_null)))
        return Error(SqlState::kInternalError, "no updates specified")
            .hint("You must specify at least one job attribute to change when calling alter_job");
    std::vector<Value> parameters = arguments;
    parameters.push_back(Value::boolean(caller_is_superuser(session)));
    parameters.push_back(caller_name(session));
    const Value changed = TRY(run_as_cron_owner(
        "UPDATE cron.job SET schedule = coalesce($2, schedule), command = coalesce($3, command), "
        "database = coalesce($4, database), username = coalesce($5, username), "
        "active = coalesce($6, active) WHERE jobid = $1 AND ($7 OR username = $8) RETURNING jobid",
        parameters, session, runner));
    if (!changed.is_null()) return void_value();
    return error(SqlState::kInternalError, "Job {} does not exist or you don't own it",
                 arguments[0].as<std::int64_t>());
}

Result<Value> unschedule_by_id(SessionContext& session, StatementRunner& runner,
                               const std::vector<Value>& arguments) {
    const RelationPtr table = TRY(cron_job_table(session));
    const bool deletes_any =
        authority_of(session).on(session.current_role(), *table) & privilege::kDelete;
    const Value deleted = TRY(run_as_cron_owner(
        "DELETE FROM cron.job WHERE jobid = $1 AND ($2 OR username = $3) RETURNING true",
        {arguments[0], Value::boolean(deletes_any), caller_name(session)}, session, runner));
    if (!deleted.is_null()) return deleted;
    if (!TRY(run_as_cron_owner("SELECT true FROM cron.job WHERE jobid = $1", arguments, session,
                               runner))
             .is_null())
        return permission_denied(*table);
    return error(SqlState::kInternalError, "could not find valid entry for job {}",
                 arguments[0].as<std::int64_t>());
}

Result<Value> unschedule_by_name(SessionContext& session, StatementRunner& runner,
                                 const std::vector<Value>& arguments) {
    const Value deleted = TRY(run_as_cron_owner(
        "DELETE FROM cron.job WHERE jobname = $1 AND username = $2 RETURNING true",
        {arguments[0], caller_name(session)}, session, runner));
    if (!deleted.is_null()) return deleted;
    return error(SqlState::kInternalError, "could not find valid entry for job '{}'",
                 arguments[0].as<std::string_view>());
}

Result<Value> may_schedule_as(CatalogView& session, const std::vector<Value>& arguments) {
    return Value::boolean(caller_is_superuser(session) ||
                          arguments[0].as<std::string_view>() == session.eval().current_user());
}

}  // namespace

// The SQL interface of pg_cron 1.6. features/cron implements the functions and runs the jobs).
BuiltInExtension pg_cron_extension() {
    constexpr unsigned kOnNull = NativeFunction::kVolatile | NativeFunction::kCalledOnNull;
    BuiltInExtension extension{"pg_cron", "1.6", "Job scheduler for PostgreSQL"};
    extension.trusted = false;
    extension.own_schema = "cron";
    extension.functions = {
        extension_call<schedule_unnamed>("schedule(schedule text, command text) -> int8"),
        {"schedule(job_name text, schedule text, command text) -> int8",
         session_kernel<schedule_named>,
         {},
         kOnNull},
        {"schedule_in_database(job_name text, schedule text, command text, database text, "
         "username text = NULL, active bool = true) -> int8",
         session_kernel<schedule_named>,
         {},
         kOnNull},
        {"alter_job(job_id int8, schedule text = NULL, command text = NULL, database text = NULL, "
         "username text = NULL, active bool = NULL) -> void",
         session_kernel<alter_cron_job>,
         {},
         kOnNull},
        extension_call<unschedule_by_id>("unschedule(job_id int8) -> bool"),
        extension_call<unschedule_by_name>("unschedule(job_name text) -> bool"),
        {"may_schedule_as(username text) -> bool",
         strict_session_kernel<may_schedule_as>,
         {},
         NativeFunction::kStable}};
    // The CHECK constraint also binds roles that bypass row security. job_state holds the time, in seconds since 1970,
    // up to which each job's runs have been started; it is not dumped.
    extension.script = R"(
        CREATE SEQUENCE cron.jobid_seq;
        CREATE SEQUENCE cron.runid_seq;
        CREATE TABLE cron.job (
            jobid bigint PRIMARY KEY DEFAULT pg_catalog.nextval('cron.jobid_seq'),
            schedule text NOT NULL,
            command text NOT NULL,
            nodename text NOT NULL DEFAULT 'localhost',
            nodeport integer NOT NULL DEFAULT pg_catalog.current_setting('port')::integer,
            database text NOT NULL DEFAULT pg_catalog.current_database(),
            username text NOT NULL DEFAULT CURRENT_USER,
            active boolean NOT NULL DEFAULT true,
            jobname text,
            CONSTRAINT jobname_username_uniq UNIQUE (jobname, username),
            CONSTRAINT job_of_current_user CHECK (cron.may_schedule_as(username)));
        CREATE TABLE cron.job_run_details (
            jobid bigint,
            runid bigint PRIMARY KEY DEFAULT pg_catalog.nextval('cron.runid_seq'),
            job_pid integer,
            database text,
            username text,
            command text,
            status text,
            return_message text,
            start_time timestamptz,
            end_time timestamptz);
        CREATE TABLE cron.job_state (
            jobid bigint PRIMARY KEY,
            schedule text NOT NULL,
            started_until bigint NOT NULL);
        ALTER TABLE cron.job ENABLE ROW LEVEL SECURITY;
        ALTER TABLE cron.job_run_details ENABLE ROW LEVEL SECURITY;
        ALTER TABLE cron.job_state ENABLE ROW LEVEL SECURITY;
        CREATE POLICY cron_job_policy ON cron.job
            USING (username OPERATOR(pg_catalog.=) CURRENT_USER);
        CREATE POLICY cron_job_run_details_policy ON cron.job_run_details
            USING (username OPERATOR(pg_catalog.=) CURRENT_USER);
        GRANT SELECT ON cron.job TO PUBLIC;
        GRANT SELECT, DELETE ON cron.job_run_details TO PUBLIC;
        GRANT SELECT ON SEQUENCE cron.jobid_seq, cron.runid_seq TO PUBLIC;
        REVOKE ALL ON FUNCTION cron.alter_job, cron.schedule_in_database FROM PUBLIC;
        SELECT pg_catalog.pg_extension_config_dump('cron.job', '');
        SELECT pg_catalog.pg_extension_config_dump('cron.jobid_seq', '');
        SELECT pg_catalog.pg_extension_config_dump('cron.job_run_details', '');
        SELECT pg_catalog.pg_extension_config_dump('cron.runid_seq', '');)";
    return extension;
}

}  // namespace aerolith
