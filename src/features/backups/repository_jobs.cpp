#include "features/backups/repository_jobs.h"

#include "common/statement_boundary.h"
#include "ddl/sharding/operator_statement.h"
#include "ddl/sharding/replica_placement.h"
#include "ddl/sharding/sharding.h"
#include "runtime/blocking.h"
#include "session/state/session_context.h"

namespace aerolith {
namespace {

RestoreHost restore_host(SessionContext& session) {
    return {// In single-node mode all rows are local, whatever the table's placement.
            .check_table =
                [&session](const RelationDescriptor& table) {
                    return session.storage().cluster() ? check_nodes(table, session) : Status();
                },
            .place_table =
                [&session](const RelationDescriptor& table, const Catalog& catalog) {
                    return create_copied_table_shards(table, catalog, session);
                },
            .commit_catalog = [&node = session.parts()](Transaction& transaction) -> Status {
                node.catalogs.begin_change();
                Status committed = transaction.commit();
                node.catalogs.end_change();
                TRY(std::move(committed));
                node.clean_up_after_crash();
                return {};
            }};
}

}  // namespace

RepositoryWork::RepositoryWork(SessionContext& session, std::string place, RepositoryKeys keys)
    : session_(session),
      place_(std::move(place)),
      keys_(std::move(keys)),
      worker_group_(WorkerGroup::for_maintenance(session.workers(), *session.make_exec_context())) {
}

Status RepositoryWork::look(const std::function<Status(const Repository&)>& work) {
    return run_off_fiber([&]() -> Status {
        return work(TRY(Repository::open(place_, keys_, false, session_.cancel_token())));
    });
}

Status RepositoryWork::run_with(const Repository& repository, Job& job, bool rests,
                                const std::function<Status(BackupRun&)>& work) {
    const std::int64_t percent =
        rests ? session_.parts().setting_files->integer("aerolith.backup_busy_share") : 100;
    BackupRun run{repository,    session_.storage(),
                  worker_group_, session_.cancel_token(),
                  job,           static_cast<double>(percent) / 100};
    run.cold_location = session_.parts().setting_files->value("aerolith.cold_location");
    TRY(work(run));
    warnings_ = std::move(run.warnings);
    return {};
}

Status RepositoryWork::read(std::string kind, bool rests,
                            const std::function<Status(BackupRun&)>& work) {
    TRY(lock_repository(session_.transaction(), place_, false));
    return look([&](const Repository& repository) {
        return run_as_job(std::move(kind), place_, session_.cancel_token(),
                          [&](Job& job) { return run_with(repository, job, rests, work); });
    });
}

Result<RestorePoint> RepositoryWork::run_job(
    DurableJob& job, bool writes, const std::function<Result<RestorePoint>(BackupRun&)>& work) {
    CancelToken& cancel = session_.cancel_token();
    RestorePoint point;
    const auto with_repository = [&]() -> Status {
        // A resumed job may run on another host, where it must not create the repository directory.
        if (writes && job.is_resumed()) TRY(Repository::open(place_, keys_, false, cancel));
        return run_with(TRY(Repository::open(place_, keys_, writes, cancel)), job.shown(), writes,
                        [&](BackupRun& run) -> Status {
                            point = TRY(work(run));
                            return {};
                        });
    };
    TRY(job.run(cancel, [&]() -> Status {
        TRY(lock_repository(session_.transaction(), place_, writes));
        return run_off_fiber(with_repository);
    }));
    return point;
}

Result<RestorePoint> RepositoryWork::back_up(const BackupTask& task, DurableJob& job) {
    return run_job(job, true, [&](BackupRun& run) -> Result<RestorePoint> {
        return RestorePoint{TRY(take_backup(run, task, job))};
    });
}

Result<RestorePoint> RepositoryWork::restore(const RestoreTask& task, DurableJob& job) {
    return run_job(job, false, [&](BackupRun& run) {
        return restore_backup(run, task, job, restore_host(session_));
    });
}

void RepositoryWork::send_warnings() {
    for (std::string& warning : std::exchange(warnings_, {}))
        session_.notice(Severity::kWarning, std::move(warning));
}

bool uses_server_files(std::string_view place, const RepositoryKeys& keys) {
    return place.starts_with("file:") || keys != RepositoryKeys();
}

Status resume_backup(DurableJob& job, SessionContext& session) {
    BackupTask task;
    TRY(job.read_task(task));
    if (uses_server_files(task.place, task.keys))
        TRY(check_host_access("resume a backup that uses server files", session));
    RepositoryWork work(session, task.place, task.keys);
    TRY(work.back_up(task, job));
    work.send_warnings();
    return {};
}

Status resume_restore(DurableJob& job, SessionContext& session) {
    RestoreTask task;
    TRY(job.read_task(task));
    if (uses_server_files(task.place, task.keys))
        TRY(check_host_access("resume a restore that uses server files", session));
    TRY(RepositoryWork(session, task.place, task.keys).restore(task, job));
    return {};
}

}  // namespace aerolith
