#pragma once

#include <functional>
#include <set>

#include "backup/restore_point.h"
#include "catalog/catalog.h"
#include "executor/parallel/worker_group.h"
#include "jobs/durable_job.h"
#include "txn/node/node_storage.h"

// Backup, verification and restore. All functions block the calling thread. The caller must ensure that there is no
// other writer to the repository during the call.
namespace aerolith {

/// The context of one backup or restore statement.
struct BackupRun {
    const Repository& repository;
    NodeStorage& storage;
    const WorkerGroup worker_group;
    CancelToken& cancel;
    Job& job;
    /// Share of the CPUs that the work may use even while the server is busy; see CpuThrottle.
    double busy_share = 1;
    /// Warnings to send to the client when the work is done.
    std::vector<std::string> warnings = {};
    std::string cold_location = {};  ///< the value of aerolith.cold_location

    /// Calls `work` for each work item number in [first, parts) on the threads of `worker_group`, and reports the progress to
    /// `job`. `reached` is called periodically, while no `work` call is running, with a number below which all items
    /// are done.
    Status for_each_part(std::size_t parts, const std::function<Status(std::size_t part)>& work,
                         std::size_t first = 0,
                         const std::function<Status(std::size_t done)>& reached = {});
};

/// Locks the backup repository with the URI `place` until the transaction ends. A backup sets `writes` to get an
/// exclusive lock, because it may delete files that another statement reads or builds on. Also calls lock_cold_objects().
Status lock_repository(Transaction& transaction, std::string_view place, bool writes);

/// The objects that a backup includes. Every backup includes the roles, and a backup of tables includes all definitions
/// in their database.
struct BackupScope {
    std::string text;  ///< The scope as SQL, e.g. "DATABASE a, b". Empty for the whole cluster.
    std::set<Oid> databases;  ///< empty for all databases
    /// The tables to back up with their descendants, all in the one database of `databases`. Empty for all tables.
    std::vector<Oid> tables;

    void fields(auto& archive) { archive(text, databases, tables); }
};

/// Fails with 55000 if `there`, an existing backup, covers other databases or tables than `scope`. A repository holds
/// backups of one scope only, because the `keep` option would otherwise delete the backups of another scope.
Status check_same_scope(const Manifest& there, const BackupScope& scope);

/// The parameters of a backup, as stored in its job record.
struct BackupTask {
    static constexpr std::string_view kJob = "BACKUP";

    std::string place;  ///< repository URI
    RepositoryKeys keys;
    BackupScope scope = {};
    bool is_full = false;
    std::uint64_t kept = UINT64_MAX;  ///< number of backups to keep; see expire_backups()
    /// If true, an incremental backup finds its changes by comparing all rows with the newest backup, instead of
    /// reading only the keys written since.
    bool compares = false;
    /// Allows a location whose newest backup belongs to another cluster. Not stored: the job's checkpoint implies it.
    bool takes_over = false;

    void fields(auto& archive) { archive(place, keys, scope, is_full, kept, compares); }
};

/// Takes an online backup at one snapshot and returns its manifest.
/// Unless `task.is_full` is set, the backup is incremental: it stores only the differences from the newest backup. If
/// this process took that backup, the differences are the keys written since. Otherwise, and at least once a week, they
/// are found by reading and comparing both.
/// The backup resumes from the job's checkpoint if the row versions at its snapshot and its files still exist and no
/// other backup has been taken since. Otherwise it starts over.
/// While a commit group is down, the backup is Manifest::incomplete, and `run` gets a warning.
/// Fails with 55000 if the newest backup has another scope or, without `task.takes_over`, belongs to another cluster.
Result<Manifest> take_backup(BackupRun& run, const BackupTask& task, DurableJob& job);

/// Reads and checks every file that a restore to `point` would read.
Status verify_backup(BackupRun& run, const RestorePoint& point);

/// Deletes the backups before the newest `kept` complete ones, and the data and archive files that the remaining backups do not need.
/// Failures are added to `run.warnings`.
/// REQUIRES: kept > 0.
void expire_backups(BackupRun& run, std::size_t kept);

/// Callbacks for the steps of a restore that need a session.
struct RestoreHost {
    /// Checks that this cluster can hold the table. Called before anything is changed.
    std::function<Status(const RelationDescriptor& table)> check_table;
    /// Creates the table's shards and assigns them to nodes. Called before its rows are written.
    std::function<Status(const RelationDescriptor& table, const Catalog& catalog)> place_table;
    /// Commits the transaction that has written the restored catalog.
    std::function<Status(Transaction& transaction)> commit_catalog;
};

/// The parameters of a restore, as stored in its job record.
struct RestoreTask {
    static constexpr std::string_view kJob = "RESTORE";

    std::string place;  ///< repository URI
    RepositoryKeys keys;
    /// `backup` and `until` select the restore point; see find_restore_point().
    std::string backup;
    std::optional<Timestamp> until;
    /// The databases to restore, in addition to the roles. Empty for all.
    std::vector<std::string> databases;
    bool accepts_incomplete = false;  ///< see RestorePoint

    void fields(auto& archive) {
        archive(place, keys, backup, until, databases, accepts_incomplete);
    }
};

/// Restores a backup into an empty cluster of any size and returns the point that was restored. Fails with 55000 if any
/// object was ever created in the cluster. The rows are written first and stay invisible until a single commit writes
/// the catalog and completes the job. Resumes from the job's checkpoint.
Result<RestorePoint> restore_backup(BackupRun& run, const RestoreTask& task, DurableJob& job,
                                    const RestoreHost& host);

/// Copies the rows that some tables and indexes had at `point` to new storage IDs (key prefixes) that no other
/// transaction can see yet. `storages` maps each ID in the backup to the new ID. Fails with 42P01 if the backup's scope
/// excludes one of them.
Status stage_rows(BackupRun& run, const RestorePoint& point,
                  const std::map<IndexId, IndexId>& storages, Transaction& transaction);

}  // namespace aerolith
