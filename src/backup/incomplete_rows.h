#pragma once

#include "backup/backup.h"

// Backups and archive windows that were written while a commit group was down; see docs/operations/repair.md.
namespace aerolith {

/// The contents that a restore reads from a repository.
struct RestoredObjects {
    std::vector<RelationPtr> tables;
    std::set<Oid> ledgers{};  ///< the databases whose ledger and audit log are restored

    /// Returns the tables of `catalogs`, and the ledgers of all databases that they list.
    static RestoredObjects of_databases(const std::vector<CatalogPtr>& catalogs);
};

/// Returns sentences that name those of `objects` that can lack commits at `point`, or an empty string if there are none.
Result<std::string> describe_incomplete(BackupRun& run, const RestorePoint& point,
                                        const RestoredObjects& objects);

/// Fails with 55000 if one of `objects` can lack commits at `point`. With RestorePoint::accepts_incomplete, adds a warning
/// to `run` instead.
Status check_complete(BackupRun& run, const RestorePoint& point, const RestoredObjects& objects);

}  // namespace aerolith
