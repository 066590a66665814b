#pragma once

#include <unordered_map>

#include "features/support/databases/database_source.h"
#include "features/support/databases/renumbering.h"
#include "runtime/jobs.h"
#include "txn/session_slot.h"

namespace aerolith {

class SessionContext;

/// Streams the rows, index entries and large objects of a DatabaseSource into the transaction of a session that is
/// connected to the new database.
///
/// Most tables share the rows of their source (SharedSpan), or are copied entry by entry under their new storage ids.
/// A table whose values contain OIDs is first copied
/// into a scratch transaction, which never commits. Its rows are then read from there, given the new OIDs and inserted,
/// which builds its indexes.
class DataCopier {
  public:
    /// `numbers` maps old OIDs to new ones, and `job` receives the number of copied rows as its progress. All arguments
    /// must outlive the copier.
    DataCopier(const Renumbering& numbers, SessionContext& session, Job& job)
        : numbers_(numbers), session_(session), job_(job) {}

    /// Adds a table to copy. `old` is its descriptor in `source`. Returns whether it shares all its rows.
    /// REQUIRES: the session's catalog contains the new table, and its shards exist.
    Result<bool> add_table(const RelationDescriptor& old, const DatabaseSource& source);
    /// Copies the added tables, and the large objects of the source's database `old_database`.
    Status run(DatabaseSource& source, Oid old_database);

  private:
    struct Destination {
        IndexId storage = 0;
        Transaction* transaction = nullptr;
        bool holds_rows = false;
    };
    struct StagedTable {
        RelationPtr staged, table;
    };

    Status stage(const RelationDescriptor& old, const RelationPtr& table);
    Status write(std::string_view key, std::optional<std::string_view> row, PutKind kind);
    Result<std::string> translate_large_object(std::string_view row) const;
    Status insert_translated(const StagedTable& tables);

    const Renumbering& numbers_;
    SessionContext& session_;
    Job& job_;
    std::unordered_map<IndexId, Destination> destinations_;  // by the source's storage id
    std::vector<KeySpan> copied_;                            // keys of the source
    std::vector<StagedTable> staged_;
    std::unique_ptr<SessionSlot> staging_slot_;
    std::unique_ptr<Transaction> staging_;
    std::string key_;
    std::uint64_t unreported_rows_ = 0;
};

}  // namespace aerolith
