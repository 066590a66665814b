#pragma once

#include <functional>
#include <optional>

#include "catalog/descriptors.h"
#include "txn/transaction.h"

namespace aerolith {

/// Reads the change journal of an online ALTER TABLE, in which writers record the keys of the rows that they change
/// while the table is being copied. See RowCopy.
class ChangeJournal {
  public:
    using Keys = std::vector<std::string>;

    /// `journal` is the key prefix of the journal's entries, and `storage` that of the table's rows.
    ChangeJournal(IndexId journal, IndexId storage);

    /// Calls `each` with ordered batches of the keys of rows changed between the snapshots `since` and `until`. If
    /// `since` is nullopt, reports every key in the journal. Returns the total number of journal entries, which
    /// measures the cost of a call. REQUIRES: both snapshots are still readable.
    Result<std::size_t> read(Transaction& transaction, const std::optional<Snapshot>& since,
                             const Snapshot& until,
                             const std::function<Status(const Keys& keys)>& each) const;

  private:
    std::string prefix_, row_prefix_;
};

}  // namespace aerolith
