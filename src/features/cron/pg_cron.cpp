// The SQL interface of pg_cron 1.6. features/cron implements the functions and runs the jobs.
#include "extensions/support/definitions.h"
#include "functions/misc/catalog_kernel.h"

namespace aerolith {

BuiltInExtension pg_cron_extension() {
    constexpr unsigned kStrict = NativeFunction::kVolatile,
                       kOnNull = kStrict | NativeFunction::kCalledOnNull;
    BuiltInExtension extension{"pg_cron", "1.6", "Job scheduler for PostgreSQL"};
    extension.trusted = false;
    extension.own_schema = "cron";
    extension.functions = {
        {"schedule(schedule text, command text) -> int8",
         strict_catalog_kernel<"cron.schedule_unnamed">,
         {},
         kStrict},
        {"schedule(job_name text, schedule text, command text) -> int8",
         catalog_kernel<"cron.schedule">,
         {},
         kOnNull},
        {"schedule_in_database(job_name text, schedule text, command text, database text, "
         "username text = NULL, active bool = true) -> int8",
         catalog_kernel<"cron.schedule">,
         {},
         kOnNull},
        {"alter_job(job_id int8, schedule text = NULL, command text = NULL, database text = NULL, "
         "username text = NULL, active bool = NULL) -> void",
         catalog_kernel<"cron.alter_job">,
         {},
         kOnNull},
        {"unschedule(job_id int8) -> bool", strict_catalog_kernel<"cron.unschedule">, {}, kStrict},
        {"unschedule(job_name text) -> bool",
         strict_catalog_kernel<"cron.unschedule_named">,
         {},
         kStrict},
        {"may_schedule_as(username text) -> bool",
         strict_catalog_kernel<"cron.may_schedule_as">,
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
