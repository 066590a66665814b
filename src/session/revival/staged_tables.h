#pragma once

#include "backup/backup.h"
#include "session/revival/past_tables.h"

namespace aerolith {

/// Tables of a backup, read into a transaction that is never committed.
class StagedTables {
  public:
    explicit StagedTables(Backend& session);

    /// Blocks its thread, while the session waits. 42P01: the backup has no such table.
    Status read(ast::List<ast::TableAs> names, BackupRun& run, const RestorePoint& point);
    /// See revive_tables().
    Status revive(Client& client);

  private:
    Status find(const ast::TableAs& asked);

    Backend& session_;
    const std::unique_ptr<SessionSlot> slot_;
    const std::unique_ptr<Transaction> transaction_;
    PastTables past_;
    PastContents contents_;
    std::map<IndexId, IndexId> storages_;  // those of the backup to those of the transaction
};

}  // namespace aerolith
