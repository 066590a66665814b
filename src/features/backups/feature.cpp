#include "session/feature.h"
#include "backup/backup.h"
#include "backup/backup_scheduler.h"
#include "backup/object_store.h"
#include "features/backups/repository_jobs.h"
#include "jobs/job_table.h"
#include "session/instance.h"
#include "session/instance_parts.h"
#include "session/monitor/node_metrics.h"
#include "session/node_hooks.h"

namespace aerolith {

Result<std::string> execute_backup(const ast::Statement& statement, SessionContext& session,
                                   SessionTransaction& transaction, UtilityRunner& utilities,
                                   Client& client);
std::vector<ResultField> backup_fields(const ast::Statement& statement);

namespace {

BackupPlan backup_plan(const SettingFiles& settings) {
    return {settings.value("aerolith.backup_to"),
            {settings.value("aerolith.backup_passphrase_file"),
             settings.value("aerolith.backup_key_file")},
            std::chrono::seconds(settings.integer("aerolith.backup_interval")),
            static_cast<std::size_t>(settings.integer("aerolith.backup_keep")),
            std::chrono::milliseconds(settings.integer("aerolith.archive_interval")),
            static_cast<double>(settings.integer("aerolith.backup_busy_share")) / 100,
            settings.value("aerolith.cold_location")};
}

/// Returns the seconds since the start of the newest successful BACKUP job on record, for any destination, or nullopt
/// if there is none.
std::optional<std::int64_t> age_of_last_backup_job(NodeStorage& storage) {
    const Result<std::vector<StoredJob>> stored = JobTable(storage.transactions()).list();
    if (!stored.ok()) return std::nullopt;
    std::int64_t started = 0;
    for (const StoredJob& job : *stored)
        if (job.record.kind == BackupTask::kJob && job.record.state == JobState::kDone)
            started = std::max(started, job.record.started);
    if (started == 0) return std::nullopt;
    return std::max<std::int64_t>(system_clock().wall_micros() - started, 0) / 1'000'000;
}

/// Runs a BackupScheduler with the node's settings, and reports the age of the backups. It does not end at stop(), so
/// that the archive also gets the commits of the shutdown.
class ScheduledBackups final : public NodeHooks {
  public:
    explicit ScheduledBackups(Instance::Parts& node)
        : node_(node),
          scheduler_({*node.storage, [&node] { return backup_plan(*node.setting_files); },
                      [&node] { return node.has_joined && node.leads(); },
                      std::bind_front(&Instance::Parts::report, &node)}) {}

    void add_metrics(MetricList& list) override {
        list.add(
            "backup_configured", !node_.setting_files->value("aerolith.backup_to").empty(), "",
            "1 if aerolith.backup_to is set, so that this node takes scheduled backups while it "
            "is the leader.");
        if (const auto age = age_of_last_backup_job(*node_.storage))
            list.add("last_backup_age", static_cast<std::uint64_t>(*age), "s",
                     "Time since the last successful backup began, scheduled or manual.");
        if (const auto age = scheduler_.backup_age())
            list.add("backup_age", static_cast<std::uint64_t>(*age), "s",
                     "Age of the newest backup in aerolith.backup_to. Only the leader reports it.");
        if (const auto age = scheduler_.archive_age())
            list.add("archive_age", static_cast<std::uint64_t>(*age), "s",
                     "Time since the archive last had all commits. Only the leader reports it.");
    }

  private:
    Instance::Parts& node_;
    BackupScheduler scheduler_;
};

Status check_backup_setting(std::string_view name, std::string_view value) {
    if (name == "aerolith.backup_to" && !value.empty()) return check_place(value);
    return {};
}

}  // namespace

Feature backups_feature() {
    return {.statements = {{ast::StatementKind::kBackup, with_components<execute_backup>,
                            backup_fields}},
            .jobs = {{BackupTask::kJob, with_components<resume_backup>},
                     {RestoreTask::kJob, with_components<resume_restore>}},
            .node_hooks = make_node_hooks<ScheduledBackups>,
            .check_setting = check_backup_setting};
}

}  // namespace aerolith
