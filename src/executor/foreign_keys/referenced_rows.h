#pragma once

#include "executor/foreign_keys/deferred_event.h"
#include "txn/transaction.h"

namespace aerolith {

/// Returns the key of the row that `values` reference. Returns nullopt unless the constraint references exactly the
/// table's primary key, with values of the same types.
std::optional<std::string> referenced_row_key(const ForeignKeyUse& use,
                                              std::span<const Value> values);

/// Acquires in batches the KEY SHARE locks that foreign key checks will need, and with them the referenced rows. That
/// saves round trips if locks are managed by another node. Stops at the first lock that would block.
class ReferencedRowLocks {
  public:
    explicit ReferencedRowLocks(Transaction& transaction) : transaction_(transaction) {}

    /// Adds the row that `check` looks up, if it references a primary key. REQUIRES: the constraint's tables are locked.
    void add(const ConstraintEvent& check);
    /// Locks the rows that are still pending.
    void flush();

  private:
    Transaction& transaction_;
    std::vector<std::string> keys_;
    bool is_blocked_ = false;
};

}  // namespace aerolith
