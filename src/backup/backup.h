#pragma once

#include <functional>
#include <set>

#include "backup/restore_point.h"
#include "catalog/catalog.h"
#include "executor/parallel/crew.h"
#include "jobs/lasting_job.h"
#include "txn/node_storage.h"

// All of these block their thread. Nobody else may write to the repository meanwhile.
namespace aerolith {

/// One statement's work with a repository.
struct BackupRun {
    const Repository& repository;
    NodeStorage& storage;
    const Crew crew;
    CancelToken& cancel;
    Job& job;
    double busy_share = 1;  ///< see Pace
    /// For the client, when the work is done.
    std::vector<std::string> warnings = {};

    /// On the crew's threads; the job counts them. `first`: those before it are done. `reached` hears now and
    /// then, while no work runs, below which all are.
    Status for_each_part(std::size_t parts, const std::function<Status(std::size_t part)>& work,
                         std::size_t first = 0,
                         const std::function<Status(std::size_t done)>& reached = {});
};

/// Until the transaction ends. A backup, which `writes`, may remove what another statement reads or builds on.
Status lock_repository(Transaction& transaction, std::string_view place, bool writes);

/// What a backup is to have. Roles are in each, and with a table all definitions of its database.
struct BackupScope {
    std::string text;         ///< "DATABASE a, b"; empty: the cluster
    std::set<Oid> databases;  ///< empty: all
    std::vector<Oid> tables;  ///< of the only one, with their descendants; empty: all

    void fields(auto& archive) { archive(text, databases, tables); }
};

/// 55000: a place has backups of one scope, as `keep` would remove those of another.
Status check_same_scope(const Manifest& there, const BackupScope& scope);

struct BackupTask {
    static constexpr std::string_view kJob = "BACKUP";

    std::string place;
    RepositoryKeys keys;
    BackupScope scope = {};
    bool is_full = false;
    std::uint64_t kept = UINT64_MAX;  ///< see expire_backups()
    bool compares = false;            ///< with the newest backup, though it need not

    void fields(auto& archive) { archive(place, keys, scope, is_full, kept, compares); }
};

/// At one snapshot, while others go on. Unless it `is_full`, it writes only what differs from the
/// newest backup: what has been written since, if this process took that, and once a week or else what it
/// finds by reading both.
/// It goes on from the job's checkpoint, if the row versions of then and the
/// files are still there and no other backup has come since; else it begins anew.
Result<Manifest> take_backup(BackupRun& run, const BackupTask& task, LastingJob& job);

/// Reads all that a restore would.
Status verify_backup(BackupRun& run, const RestorePoint& point);

/// Removes all but the newest backups, and the layers and the archive that none of these needs.
/// What fails is a warning. REQUIRES: kept > 0.
void expire_backups(BackupRun& run, std::size_t kept);

/// What only a session can do for a restore.
struct RestoreHost {
    /// Before anything is changed: whether the cluster can have the table.
    std::function<Status(const RelationDescriptor& table)> check_table;
    /// Before its rows come: gives it its shards and nodes.
    std::function<Status(const RelationDescriptor& table, const Catalog& catalog)> place_table;
    std::function<Status(Transaction& transaction)> commit_catalog;
};

struct RestoreTask {
    static constexpr std::string_view kJob = "RESTORE";

    std::string place;
    RepositoryKeys keys;
    std::string backup;  ///< these two: see find_restore_point()
    std::optional<Timestamp> until;
    std::vector<std::string> databases;  ///< with the roles, only these; empty: all

    void fields(auto& archive) { archive(place, keys, backup, until, databases); }
};

/// Into a cluster of any size in which nothing was ever made; else 55000. The rows come first and
/// unseen, then the catalog in one commit, with which the job is done. It goes on from the job's checkpoint.
Result<RestorePoint> restore_backup(BackupRun& run, const RestoreTask& task, LastingJob& job,
                                    const RestoreHost& host);

/// Writes the rows that some storages had at the point to other ones, which nobody else knows of.
/// 42P01: the backup is of other tables.
Status stage_rows(BackupRun& run, const RestorePoint& point,
                  const std::map<IndexId, IndexId>& storages, Transaction& transaction);

}  // namespace aerolith
