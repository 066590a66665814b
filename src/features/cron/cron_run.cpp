#include "features/cron/cron_run.h"

#include "features/cron/cron_session.h"
#include "functions/text/text_functions.h"
#include "session/instance_parts.h"

namespace aerolith {
namespace {

std::string cron_literal(std::string_view text) {
    std::string literal;
    quote_literal(text, literal);
    return literal;
}

/// Formats an error as libpq does.
std::string cron_error_text(const Diagnostic& failure) {
    std::string text = fmt::format(
        "{}:  {}\n", failure.severity >= Severity::kFatal ? "FATAL" : "ERROR", failure.message);
    for (const auto& [label, part] :
         {std::pair("DETAIL", &failure.detail), std::pair("HINT", &failure.hint),
          std::pair("CONTEXT", &failure.context)})
        if (!part->empty()) text += fmt::format("{}:  {}\n", label, *part);
    return text;
}

class CronRun {
  public:
    CronRun(DurableJob& job, Instance& instance) : job_(job), instance_(instance) {}

    Status run() {
        if (Status read = job_.read_task(task_); !read.ok())
            return job_.run(no_session_, [&] { return std::move(read); });
        if (job_.is_resumed()) return job_.run(no_session_, [&] { return record_interruption(); });
        Result<std::unique_ptr<Session>> login = log_in();
        std::unique_ptr<Session> session = login.ok() ? std::move(*login) : nullptr;
        return job_.run(session ? session->cancel_token() : no_session_, [&]() -> Status {
            const std::int32_t process_id = session ? session->process_id() : 0;
            Result<QueryResult> attempt = claim(process_id, setting("cron.log_run") == "on");
            // Above a storage quota, the run may be the one that frees space.
            if (!attempt.ok() && attempt.error().state() == SqlState::kDiskFull)
                attempt = claim(process_id, false);
            const QueryResult claimed = TRY(std::move(attempt));
            if (claimed.rows.empty()) return {};
            if (session) return execute(claimed.rows[0][0].as<std::string_view>(), *session);
            return record("failed", fmt::format("connection failed: {}", login.error().message()));
        });
    }

  private:
    std::string setting(std::string_view name) const {
        return instance_.parts().setting_files->value(name);
    }

    Result<QueryResult> query(std::string_view sql) const {
        return query_cron_tables(instance_, job_.stored().origin.database, sql, true);
    }

    /// The session passes the same checks as a client's, except for authentication.
    Result<std::unique_ptr<Session>> log_in() const {
        const std::string& node = task_.node_name;
        if (!node.empty() && !node.starts_with('/') && node != "localhost" && node != "127.0.0.1" &&
            node != "::1")
            return not_supported("a job on another host");
        const CatalogPtr shared = TRY(instance_.parts().catalog(kPostgresDatabase));
        const auto home = shared->databases().find(job_.stored().origin.database);
        // Otherwise a copy of a database would run the original's jobs a second time.
        if (home == shared->databases().end() ||
            (home->second->name != task_.database &&
             home->second->name != setting("cron.database_name")))
            return error(SqlState::kObjectNotInPrerequisiteState,
                         "a job for database \"{}\" must be scheduled in that database or in the "
                         "one that cron.database_name specifies",
                         task_.database);
        if (const RoleDescriptor* role = shared->find_role(task_.user);
            role && role->superuser && setting("cron.enable_superuser_jobs") == "off")
            return Error(SqlState::kInsufficientPrivilege, "cron.enable_superuser_jobs is off");
        return instance_.start_session({task_.user, task_.database, "pg_cron"},
                                       *instance_.parts().workers);
    }

    /// Returns the command, or no row if another node has started this run or the job has changed.
    Result<QueryResult> claim(std::int32_t process_id, bool logs_run) const {
        return query(fmt::format(R"(
            WITH claimed AS (
                UPDATE cron.job_state s SET started_until = {} FROM cron.job j
                WHERE s.jobid = {} AND s.started_until = {} AND j.jobid = s.jobid AND j.active
                    AND j.schedule = s.schedule AND j.username = {} AND j.database = {}
                RETURNING j.*
            ), logged AS (
                INSERT INTO cron.job_run_details
                    (jobid, runid, job_pid, database, username, command, status, start_time)
                SELECT jobid, {}, nullif({}, 0), database, username, command, 'running', now()
                FROM claimed WHERE {}
            ) SELECT command FROM claimed)",
                                 task_.due, task_.job_id, task_.previous, cron_literal(task_.user),
                                 cron_literal(task_.database), task_.run_id, process_id, logs_run));
    }

    Status execute(std::string_view command, Session& session) const {
        if (setting("cron.log_statement") == "on")
            instance_.parts().report(
                Severity::kLog, fmt::format("cron job {} starting: {}", task_.job_id, command));
        if (!session.cancel_token().check().ok()) return record("failed", "job canceled");
        const Result<QueryResult> result = run_query_string(session, command, false);
        if (!result.ok()) {
            session.report(result.error(), command);
            return record("failed", cron_error_text(result.error().diagnostic()));
        }
        if (session.transaction_status() != TransactionStatus::kIdle)
            return record("failed", "the command did not commit its transaction block");
        const std::optional<std::uint64_t> rows = result->row_count;
        return record("succeeded",
                      rows ? fmt::format("{} row{}", *rows, *rows == 1 ? "" : "s") : result->tag);
    }

    Status record(std::string_view status, std::string_view message,
                  std::string_view condition = "true") const {
        TRY(query(fmt::format(
            "UPDATE cron.job_run_details SET status = '{}', return_message = {}, end_time = now() "
            "WHERE runid = {} AND jobid = {} AND {}",
            status, cron_literal(message), task_.run_id, task_.job_id, condition)));
        return {};
    }

    Status record_interruption() const {
        return record("failed", "server restarted", "status = 'running'");
    }

    DurableJob& job_;
    Instance& instance_;
    CronTask task_;
    CancelToken no_session_;
};

}  // namespace

void run_cron_job(DurableJob& job, Instance& instance) {
    const Status done = run_on_worker_fiber(instance, [&] { return CronRun(job, instance).run(); });
    if (!done.ok())
        instance.parts().report(Severity::kWarning,
                                fmt::format("could not record a run of cron job {}: {}",
                                            job.stored().record.target, done.error().message()));
}

}  // namespace aerolith
