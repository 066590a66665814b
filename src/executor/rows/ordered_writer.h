#pragma once

#include "catalog/index_kind.h"
#include "executor/rows/index_writer.h"
#include "executor/rows/opaque_key_checker.h"
#include "executor/rows/stale_entries.h"
#include "executor/rows/unique_key_checker.h"

namespace aerolith {

/// Implements IndexKind::encode_entry for an ordered index.
inline void encode_ordered_entry(const TableFormat& format, const IndexDescriptor& index,
                                 const IndexedRow& row, const std::vector<Value>& computed,
                                 IndexEntry& entry) {
    format.index_entry(index, row.rows, row.row, row.key, computed, entry);
}

/// Maintains an index that has one entry per row. Fails with SQLSTATE 23505 on a duplicate unique key.
class OrderedWriter final : public IndexWriter {
  public:
    OrderedWriter(const IndexedTable& table, const IndexDescriptor& index,
                  decltype(IndexKind::encode_entry) encode = encode_ordered_entry);

    Status change(const IndexedRow* before, const IndexedRow* after) override;
    /// Adds the entries of those rows that have none yet, for CREATE INDEX CONCURRENTLY. Returns the keys of the rows
    /// whose index key another transaction is writing, if `policy` forbids waiting. REQUIRES: the rows are locked.
    Result<std::vector<std::string_view>> add_missing(std::span<const IndexedRow> rows,
                                                      WaitPolicy policy);
    /// Returns the unique or exclusion violation error for a row whose key already exists.
    Error duplicate(const IndexedRow& row, const std::vector<Value>& computed) const;

    /// Returns the checker of a unique index with opaque columns if that index is `index`, and otherwise null.
    OpaqueKeyChecker* opaque_keys_of(const IndexDescriptor& index) {
        return &index == &index_ ? opaque_keys_.get() : nullptr;
    }

  private:
    /// A row's index entry and the values of its key expressions. The key is empty if the index has no entry for the
    /// row.
    struct Entry : TableFormat::Entry {
        std::vector<Value> computed;
        bool is_unknown = false;  // an index expression failed; see IndexKeys::Values
    };
    Result<Entry> entry_of(const IndexedRow* row);
    Result<bool> is_stored(const Entry& entry, std::string_view row_key);
    Result<Entry> stored_entry(Entry computed, const IndexedRow& row);
    Status add(const Entry& entry, const IndexedRow& row);
    /// Performs in batches the reads and locks that add_if_missing() needs, if they would be round trips.
    void prepare_missing(std::span<const Entry> entries);
    Result<bool> add_if_missing(const Entry& entry, const IndexedRow& row, WaitPolicy policy);
    Status claim_opaque_key(const Entry& entry, const IndexedRow& row);

    const IndexedTable table_;
    const IndexDescriptor& index_;
    const decltype(IndexKind::encode_entry) encode_;
    UniqueKeyChecker claims_;
    std::unique_ptr<OpaqueKeyChecker> opaque_keys_;
    RowBuffer buffer_;
    PrefetchedVersions prepared_;  // the entries of prepare_missing()
    StaleEntries stale_;
    // Whether may_change_result() holds for the index's key expressions and for its predicate.
    bool key_may_change_ = false, predicate_may_change_ = false;
};

}  // namespace aerolith
