#pragma once

#include "backup/backup.h"

namespace aerolith {

class Backend;

/// A session's work with a place of backups, off its fiber, which waits for it.
class RepositoryWork {
  public:
    RepositoryWork(Backend& session, std::string place, RepositoryKeys keys);

    /// These two run the job.
    Result<RestorePoint> back_up(const BackupTask& task, LastingJob& job);
    Result<RestorePoint> restore(const RestoreTask& task, LastingJob& job);
    /// As a job that does not last. `rests`: see Pace.
    Status read(std::string kind, bool rests, const std::function<Status(BackupRun&)>& work);
    /// Without a lock.
    Status look(const std::function<Status(const Repository&)>& work);
    /// Those of the work so far.
    void tell_warnings();

  private:
    Status off_fiber(const std::function<Status()>& work);
    Status run_with(const Repository& repository, Job& job, bool rests,
                    const std::function<Status(BackupRun&)>& work);
    Result<RestorePoint> run_job(LastingJob& job, bool writes,
                                 const std::function<Result<RestorePoint>(BackupRun&)>& work);

    Backend& session_;
    const std::string place_;
    const RepositoryKeys keys_;
    const Crew crew_;
    std::vector<std::string> warnings_;
};

Status resume_backup(LastingJob& job, Backend& session);
Status resume_restore(LastingJob& job, Backend& session);

}  // namespace aerolith
