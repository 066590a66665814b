#pragma once

#include "backup/backup.h"

namespace aerolith {

class SessionContext;

/// Runs a session's operations on a backup repository. The work runs on a blocking thread while the session's fiber
/// waits.
class RepositoryWork {
  public:
    RepositoryWork(SessionContext& session, std::string place, RepositoryKeys keys);

    /// Runs the durable job `job` to take a backup, and returns the backup's restore point.
    Result<RestorePoint> back_up(const BackupTask& task, DurableJob& job);
    /// Runs the durable job `job` to restore a backup, and returns the point restored.
    Result<RestorePoint> restore(const RestoreTask& task, DurableJob& job);
    /// Runs `work` as a non-durable job of the kind `kind`, with a shared lock on the backup repository. If `rests`,
    /// its CPU use is throttled according to aerolith.backup_busy_share (see CpuThrottle).
    Status read(std::string kind, bool rests, const std::function<Status(BackupRun&)>& work);
    /// Runs `work` on the repository without locking it.
    Status look(const std::function<Status(const Repository&)>& work);
    /// Sends the warnings collected so far to the client.
    void send_warnings();

  private:
    Status run_with(const Repository& repository, Job& job, bool rests,
                    const std::function<Status(BackupRun&)>& work);
    Result<RestorePoint> run_job(DurableJob& job, bool writes,
                                 const std::function<Result<RestorePoint>(BackupRun&)>& work);

    SessionContext& session_;
    const std::string place_;
    const RepositoryKeys keys_;
    const WorkerGroup worker_group_;
    std::vector<std::string> warnings_;
};

/// Returns whether opening the repository at `place` uses files of this node.
bool uses_server_files(std::string_view place, const RepositoryKeys& keys);

/// Resumes an interrupted BACKUP job.
Status resume_backup(DurableJob& job, SessionContext& session);
/// Resumes an interrupted RESTORE job.
Status resume_restore(DurableJob& job, SessionContext& session);

}  // namespace aerolith
