#pragma once

#include "catalog/descriptors.h"
#include "txn/transaction.h"
#include "types/vector.h"

// Last-writer-wins needs the time of the last local write to each primary key, even if that write deleted the row. Each
// local write therefore also writes a stamp: an empty system row, whose commit timestamp is that time. Unlike the
// versions of the row itself, a stamp survives garbage collection and table rewrites, and replicated changes leave it
// alone. On-disk format; do not change:
//   SubscriptionStore's index: 'w', database (u32 BE), table (u32 BE), the primary key's columns in index encoding
namespace aerolith {

/// Reads and writes the stamps of one table. REQUIRES: the table has a primary key.
class WriteStamps {
  public:
    WriteStamps(Transaction& transaction, Oid database, const RelationDescriptor& table)
        : transaction_(transaction), database_(database), table_(table) {}

    /// Stamps `rows`, which have the table's live columns.
    Status stamp(const Chunk& rows) const;
    /// Blocks local writes to the primary key `key` until the transaction ends. Returns the time of the last one in
    /// microseconds since the Unix epoch, or 0 if the key has no stamp.
    Result<std::int64_t> lock(std::span<const Value> key) const;

  private:
    std::string key_of(std::span<const Value> values) const;

    Transaction& transaction_;
    const Oid database_;
    const RelationDescriptor& table_;
};

/// Examines a batch of the stamps of `database`, starting at `position`, and deletes those older than `limit(table)`.
/// Advances `position`, which is empty at the beginning and after the last batch. Returns the number deleted.
Result<std::size_t> prune_write_stamps(Transaction& transaction, Oid database,
                                       std::string& position,
                                       const std::function<std::int64_t(Oid)>& limit);

}  // namespace aerolith
