#include "session/feature.h"

#include <map>
#include <set>

#include "common/fair_share.h"
#include "ddl/organizations/node_roles.h"
#include "extensions/extensions.h"
#include "features/cron/cron_run.h"
#include "features/cron/cron_session.h"
#include "jobs/cron_schedule.h"
#include "session/instance_parts.h"
#include "session/node_hooks.h"
#include "types/datetime/zone.h"

namespace aerolith {
namespace {

/// Decides when the jobs of pg_cron start, in every database that has the extension. Acts on one node. Not
/// thread-safe: only the JobScheduler's thread uses it. Times are in seconds since 1970.
class CronScheduler final : public NodeHooks {
  public:
    explicit CronScheduler(Instance& instance) : instance_(instance) {}

    /// Appends a durable job for each cron job that is due and not running, the most overdue first. Also cancels the
    /// runs of jobs that were unscheduled, and deletes the durable jobs of finished runs. Logs errors.
    Status add_due_jobs(std::span<const StoredJob> stored,
                        std::vector<std::unique_ptr<DurableJob>>& due,
                        CancelToken& cancel) override;

  private:
    using JobKey = std::pair<Oid, std::int64_t>;  // the database of cron.job, and jobid
    struct Round;

    Status run_round(std::vector<std::unique_ptr<DurableJob>>& due, CancelToken& cancel);
    Status read_jobs(Oid database, Round& round);
    std::optional<std::int64_t> due_time(const JobKey& key, std::string_view schedule,
                                         std::int64_t started_until, Round& round) const;
    Status update_running(CancelToken& cancel);
    void report(Oid database, const Status& outcome);

    Instance& instance_;
    std::int64_t now_ = 0;
    /// For each job, the time up to which this node knows that no run is pending.
    std::map<JobKey, std::int64_t> idle_until_;
    std::map<JobKey, std::uint64_t> running_;  // the numbers of the durable jobs
    std::map<Oid, std::string> last_errors_;
};

/// A run that became due while no node was scheduling still starts if it is at most this late.
constexpr std::int64_t kMaxCronDelaySeconds = 300;

struct CronScheduler::Round {
    Zone zone;
    std::set<Oid> databases = {};  // whose jobs were read
    std::map<JobKey, std::int64_t> idle_until = {};
    std::map<JobKey, std::string> users = {};
    std::multimap<std::int64_t, std::pair<Oid, CronTask>> overdue = {};
};

Status CronScheduler::add_due_jobs(std::span<const StoredJob>,
                                   std::vector<std::unique_ptr<DurableJob>>& due,
                                   CancelToken& cancel) {
    const std::int64_t now = system_clock().wall_micros() / 1'000'000;
    const std::int64_t before = std::exchange(now_, now);
    if (now == before) return {};
    if (now - before > kMaxCronDelaySeconds) idle_until_.clear();
    report(kInvalidOid, run_round(due, cancel));
    return {};
}

/// Logs an error only if it differs from the last one.
void CronScheduler::report(Oid database, const Status& outcome) {
    const std::string message(outcome.ok() ? "" : outcome.error().message());
    if (std::exchange(last_errors_[database], message) != message && !outcome.ok())
        instance_.parts().report(Severity::kWarning,
                                 "could not start the jobs of pg_cron: " + message);
}

Status CronScheduler::run_round(std::vector<std::unique_ptr<DurableJob>>& due,
                                CancelToken& cancel) {
    Instance::Parts& node = instance_.parts();
    const SettingFiles& settings = *node.setting_files;
    Round round{find_zone(settings.value("cron.timezone")).value_or(Zone())};
    const CatalogPtr shared = TRY(node.catalog(kPostgresDatabase));
    if (!starts_jobs_of(kPostgresDatabase, kBootstrapRole, *shared, *node.storage)) return {};
    for (const auto& [oid, database] : shared->databases())
        if (database->allow_connections &&
            std::ranges::count(database->extensions, "pg_cron", &ExtensionDescriptor::name) > 0)
            report(oid, read_jobs(oid, round));
    idle_until_ = std::move(round.idle_until);
    // After the reads, so that this node has applied the durable job of every run that they have seen.
    TRY(update_running(cancel));
    for (const auto& [key, number] : running_)
        if (round.databases.contains(key.first) && !idle_until_.contains(key))
            jobs().cancel(number);
    const auto capacity = static_cast<std::uint64_t>(settings.integer("cron.max_running_jobs"));
    std::map<std::string, std::uint64_t> runs_by_user;
    for (const auto& [key, number] : running_) ++runs_by_user[round.users[key]];
    for (auto& [time, entry] : round.overdue) {
        if (running_.size() >= capacity) break;
        const Oid database = entry.first;
        CronTask& task = entry.second;
        if (running_.contains({database, task.job_id})) continue;
        const RoleDescriptor* role = shared->find_role(task.user);
        std::uint64_t& own = runs_by_user[task.user];
        if (!(role && role->superuser) && !is_below_fair_share(own, running_.size(), capacity))
            continue;
        const Status numbered = run_on_worker_fiber(instance_, [&]() -> Status {
            const QueryResult next = TRY(
                query_cron_tables(instance_, database, "SELECT nextval('cron.runid_seq')", false));
            task.run_id = next.rows[0][0].as<std::int64_t>();
            return {};
        });
        report(database, numbered);
        if (!numbered.ok()) continue;
        ++own;
        due.push_back(std::make_unique<DurableJob>(
            *node.storage, std::string(CronTask::kJob), std::to_string(task.job_id),
            JobOrigin{database, kBootstrapRole, kBootstrapRole}, task));
        running_[{database, task.job_id}] = due.back()->stored().record.number;
    }
    return {};
}

Status CronScheduler::read_jobs(Oid database, Round& round) {
    const bool launches = instance_.parts().setting_files->value("cron.launch_active_jobs") == "on";
    const std::string active =
        fmt::format("(SELECT * FROM cron.job WHERE active AND {})", launches);
    const std::string read = fmt::format(
        "SELECT j.schedule IS NOT DISTINCT FROM s.schedule, jobid, j.schedule, started_until, "
        "username, database, nodename FROM {} j FULL JOIN cron.job_state s USING (jobid)",
        active);
    // A new job was scheduled during the last second, so a minute that begins now is due.
    const std::string synchronize = fmt::format(
        "DELETE FROM cron.job_state WHERE (jobid, schedule) NOT IN "
        "(SELECT jobid, schedule FROM {0} j); "
        "INSERT INTO cron.job_state SELECT jobid, schedule, "
        "{1} - (schedule !~* 'second|@re')::int FROM {0} j ON CONFLICT DO NOTHING; ",
        active, now_);
    const auto is_current = [](const std::vector<Value>& row) { return row[0].as<bool>(); };
    QueryResult result;
    TRY(run_on_worker_fiber(instance_, [&]() -> Status {
        result = TRY(query_cron_tables(instance_, database, read, false));
        if (!std::ranges::all_of(result.rows, is_current))
            result = TRY(query_cron_tables(instance_, database, synchronize + read, false));
        return {};
    }));
    round.databases.insert(database);
    for (const std::vector<Value>& row : result.rows) {
        if (row[2].is_null()) continue;
        const JobKey key(database, row[1].as<std::int64_t>());
        round.idle_until[key] = now_ - 1;
        if (!is_current(row)) continue;
        const auto text = [&](std::size_t at) {
            return std::string(row[at].as<std::string_view>());
        };
        round.users[key] = text(4);
        const auto previous = row[3].as<std::int64_t>();
        if (const auto time = due_time(key, text(2), previous, round))
            round.overdue.insert(
                {previous,
                 {database, {key.second, 0, previous, *time, text(4), text(5), text(6)}}});
    }
    return {};
}

std::optional<std::int64_t> CronScheduler::due_time(const JobKey& key, std::string_view schedule,
                                                    std::int64_t started_until,
                                                    Round& round) const {
    const std::optional<CronSchedule> parsed = CronSchedule::parse(schedule);
    if (!parsed) return std::nullopt;
    if (parsed->is_at_start())
        return started_until < instance_.parts().start_time / 1'000'000 ? std::optional(now_)
                                                                        : std::nullopt;
    const auto known = idle_until_.find(key);
    const std::int64_t idle_until =
        known == idle_until_.end() ? now_ - kMaxCronDelaySeconds : known->second;
    const std::optional<std::int64_t> time = parsed->last_due(
        parsed->is_interval() ? started_until : std::max(started_until, idle_until), now_,
        round.zone);
    round.idle_until[key] = time.value_or(now_) - 1;
    return time;
}

Status CronScheduler::update_running(CancelToken& cancel) {
    std::erase_if(running_, [](const auto& run) { return !jobs().is_running(run.second); });
    const JobTable table(instance_.storage().transactions());
    const auto erase = [](std::optional<StoredJob>& job) {
        job.reset();
        return Status();
    };
    for (const StoredJob& job : TRY(table.list())) {
        if (job.record.kind != CronTask::kJob) continue;
        if (job.record.has_ended())
            TRY(table.change(job.record.number, erase, &cancel));
        else
            running_[{job.origin.database, std::stoll(job.record.target)}] = job.record.number;
    }
    return {};
}

}  // namespace

BuiltInExtension pg_cron_extension();

static Status check_cron_setting(std::string_view name, std::string_view value) {
    if (name == "cron.timezone" && !find_zone(value)) return unknown_zone(value);
    return {};
}

Feature cron_feature() {
    return {.extensions = {pg_cron_extension},
            .jobs = {{.name = CronTask::kJob, .run = run_cron_job}},
            .node_hooks = make_node_hooks<CronScheduler>,
            .check_setting = check_cron_setting};
}

}  // namespace aerolith
