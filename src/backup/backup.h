#pragma once

#include <functional>

#include "backup/restore_point.h"
#include "catalog/catalog.h"
#include "executor/parallel/crew.h"
#include "runtime/jobs.h"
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
    /// For the client, when the work is done.
    std::vector<std::string> warnings = {};

    /// On the crew's threads; the job counts them.
    Status for_each_part(std::size_t parts, const std::function<Status(std::size_t part)>& work);
};

/// Until the transaction ends. A backup, which `writes`, may remove what another statement reads or builds on.
Status lock_repository(Transaction& transaction, std::string_view place, bool writes);

/// Of all databases, roles and sequences at one snapshot, while others go on. Unless it `is_full`, it
/// reads the newest backup too, and writes only what differs.
Result<Manifest> take_backup(BackupRun& run, bool is_full);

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

/// Into a cluster of any size in which nothing was ever made; else 55000. The rows come first and
/// unseen, then the catalog in one commit.
Status restore_backup(BackupRun& run, const RestorePoint& point, const RestoreHost& host);

}  // namespace aerolith
