#pragma once

#include "executor/rows/index_writer.h"
#include "executor/rows/stale_entries.h"
#include "executor/rows/unique_claims.h"

namespace aerolith {

/// Of an ordered index: one entry for a row. 23505 when a unique one is taken.
class OrderedWriter final : public IndexWriter {
  public:
    OrderedWriter(const IndexedTable& table, const IndexDescriptor& index);

    Status change(const IndexedRow* before, const IndexedRow* after) override;
    /// Adds the entry of a row that has none yet (CREATE INDEX CONCURRENTLY). false: somebody else
    /// is writing the entry's key, and `policy` is not to wait. REQUIRES: the row is locked.
    Result<bool> add_missing(const IndexedRow& row, WaitPolicy policy);
    /// What is said of a row whose key another one has.
    Error duplicate(const IndexedRow& row, const std::vector<Value>& computed) const;

  private:
    /// Without a key: the index leaves the row out.
    struct Entry : TableFormat::Entry {
        std::vector<Value> computed;
        bool is_unknown = false;  // see IndexKeys::Values
    };
    Result<Entry> entry_of(const IndexedRow* row);
    Result<bool> is_stored(const Entry& entry, std::string_view row_key);
    Result<Entry> stored_entry(Entry computed, const IndexedRow& row);
    Status add(const Entry& entry, const IndexedRow& row);

    const IndexedTable table_;
    const IndexDescriptor& index_;
    UniqueClaims claims_;
    RowBuffer buffer_;
    StaleEntries stale_;
    bool key_may_change_ = false, predicate_may_change_ = false;  // see may_change_result()
};

}  // namespace aerolith
