#pragma once

#include "backup/backup.h"
#include "features/undrop/past_tables.h"

namespace aerolith {

class SessionContext;
class SessionTransaction;
class UtilityRunner;

/// Implements RESTORE TABLE. Reads tables from a backup into a scratch transaction that never commits, and recreates
/// them from there.
class StagedTables {
  public:
    explicit StagedTables(SessionContext& session);

    /// Reads the tables `names` from the backup, as of `point`. Blocks the calling thread, and the session must wait
    /// meanwhile. Fails with 42P01 if a table is not in the backup.
    Status read(ast::List<ast::TableAs> names, BackupRun& run, const RestorePoint& point);
    /// Recreates, in the session's transaction, the tables that read() has read from the backup. See recreate_tables().
    Status revive(SessionTransaction& transaction, UtilityRunner& utilities);

  private:
    Status find(const ast::TableAs& asked);

    SessionContext& session_;
    const std::unique_ptr<SessionSlot> slot_;
    const std::unique_ptr<Transaction> transaction_;
    PastTables past_;
    PastContents contents_;
    // Maps each storage id in the backup to the one under which `transaction_` holds its rows.
    std::map<IndexId, IndexId> storages_;
};

}  // namespace aerolith
