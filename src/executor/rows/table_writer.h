#pragma once

#include <set>

#include "executor/context.h"
#include "executor/overflow/overflow_writer.h"
#include "executor/rows/index_writer.h"
#include "executor/rows/unique_key_checker.h"

namespace aerolith {

/// The key and encoded bytes of a row that was just written.
struct WrittenRow {
    std::string key, bytes;
};

/// The existing rows that an INSERT ... ON CONFLICT has found for a batch of proposed rows.
struct KnownConflicts {
    std::set<std::string, std::less<>> rows;  ///< by primary key
    std::map<std::string, std::string, std::less<>>
        entries;                  ///< from the key of a unique entry to that of its row
    PrefetchedVersions versions;  ///< of `entries`, read while their rows were locked
};

/// Writes rows of one table with their index entries, and enforces uniqueness. Chunks hold the live
/// columns.
class TableWriter {
  public:
    TableWriter(const RelationPtr& table, ExecContext& context);
    TableWriter(const TableWriter&) = delete;

    const TableFormat& format() const { return *format_; }
    /// Makes the writer append every row that it inserts or updates from now on to `rows`.
    void record(std::vector<WrittenRow>& rows) { written_ = &rows; }
    /// Counts written rows in `counts`. Used for DML statements, not for table rewrites.
    void count_in(TransactionCounts* counts) { counts_ = counts; }
    /// Declares that the writer executes DML, which belongs in the change stream, unlike a table rewrite. `unread` names
    /// the columns in which updated and erased rows hold references to out-of-line values. It must outlive the writer.
    void begin_dml(const UnreadValues& unread) { overflow_.expect(unread); }

    /// A uniqueness conflict: the violated index and the storage key of the existing row.
    struct Conflict {
        const IndexDescriptor* index = nullptr;
        std::string row_key;
        std::string entry_key;  // empty if the index is the primary key
    };
    /// Returns a conflict of the proposed row in one of `indexes` (all unique indexes if empty), or nullopt. Takes the
    /// locks that an insert would take, and may lock the conflicting row in the mode `others`.
    Result<std::optional<Conflict>> find_conflict(const Chunk& rows, std::size_t row,
                                                  const std::vector<Oid>& indexes,
                                                  std::optional<RowLockMode> others);
    /// Returns whether the table has a unique index other than the one that its rows are keyed by.
    bool has_unique_entries() const { return !unique_.empty(); }
    /// Acquires in one batch the locks that the new unique index entries of `rows` would otherwise take one by one, and
    /// with `locks_rows` those of `keys` too. `keys` has the storage key of each row. For an update, `old_rows` has the
    /// rows that are replaced. Returns true if all are locked, absent and distinct.
    bool lock_new_keys(const Chunk& rows, const std::vector<std::string_view>& keys,
                       bool locks_rows, const Chunk* old_rows = nullptr);
    /// Calls lock_new_keys() for rows that later statements insert. A value that is not known yet is NULL.
    void lock_expected_rows(const Chunk& rows);
    /// Returns the keys that an insert of the chunk's only row locks, or nullopt if they must not be locked ahead. A
    /// value that is not known yet is NULL.
    std::optional<std::vector<std::string>> expected_keys(const Chunk& row);
    /// Like lock_new_keys(), for the locks of find_conflict(). Also locks the conflicting rows in mode `others`,
    /// unless that is nullopt. Returns the conflicts that find_conflict() need not check again, or nullptr.
    std::shared_ptr<KnownConflicts> prelock_conflicts(const Chunk& rows,
                                                      const std::vector<Oid>& indexes,
                                                      std::optional<RowLockMode> others);
    /// Replaces a call of prelock_conflicts() by the result of an earlier one, which included these rows.
    void use_conflicts(std::shared_ptr<KnownConflicts> known) { known_ = std::move(known); }
    /// Makes the next insert() lock these rows FOR KEY SHARE in the request for its own locks, if there is one.
    void lock_with_next_insert(std::vector<std::string> keys) { referenced_ = std::move(keys); }
    /// Returns true if the conflict still exists. Call after locking the conflicting row.
    Result<bool> persists(const Conflict& conflict);
    /// Inserts all rows of the chunk. Fails with SQLSTATE 23505 on a unique violation. If `keys` is set, it receives
    /// the rows' storage keys, valid until the next call.
    Status insert(const Chunk& rows, std::vector<std::string_view>* keys = nullptr);
    /// Replaces the row with storage key `old_key`. REQUIRES: that row is locked.
    Status update(std::string_view old_key, const Chunk& old_rows, const Chunk& new_rows,
                  std::size_t row);
    /// Deletes a row and its index entries. `moved_to` tells waiting transactions where an update has moved the row;
    /// see Transaction::erase().
    Status erase(std::string_view key, const Chunk& rows, std::size_t row,
                 std::string_view moved_to = {});
    /// Starts a bulk load; see IndexWriter::begin_load().
    void begin_load();
    Status end_load();

  private:
    /// Implements prelock_conflicts(). Returns whether it has all the locks.
    Result<bool> prelock_arbiters(const Chunk& rows, const std::vector<Oid>& indexes,
                                  std::optional<RowLockMode> others);
    bool can_lock_ahead();
    IndexedTable indexed() { return {*format_, index_keys_, context_}; }
    /// Records the change in the journal of an online table copy, if one is running.
    Status note_change(std::string_view row_key);
    /// Records a change that is about to be made, if the ledger or a replication slot needs it. Returns true if
    /// it has encoded `after` into `row_bytes_`.
    Result<bool> capture(const IndexedRow* before, const IndexedRow* after);
    /// Returns the storage keys of new rows, as views into key_bytes_.
    Result<std::vector<std::string_view>> new_keys(const Chunk& rows);
    /// If the row's key comes from a block of sequence values that the TriggerBatch has reserved, locks the keys of the
    /// whole block at once.
    void lock_reserved_keys(const Chunk& rows, std::string_view key);
    /// Temporarily takes share locks on the leading `keys` that can be locked without waiting, and calls `inspect` with
    /// their number.
    void while_shared(const std::vector<std::string_view>& keys,
                      const std::function<void(std::size_t)>& inspect);
    /// Adds to `known_` those of the conflicts that persist. REQUIRES: their rows are locked.
    void note_conflicts(std::span<const Conflict* const> found);
    /// Returns the key of the row's entry in `index`, or an empty string unless the entry must be unique.
    Result<std::string> unique_entry_key(const IndexDescriptor& index, const IndexedRow& row);
    struct ProposedRow {
        std::string key;  ///< empty if it is not known yet
        std::vector<Conflict>
            conflicts;  ///< that the row could have, in the order of find_conflict()
    };
    Result<std::vector<ProposedRow>> proposed_keys(const Chunk& rows,
                                                   const std::vector<Oid>& indexes);
    Status change_entries(const IndexedRow* before, const IndexedRow* after);
    const IndexDescriptor* key_index() const;
    Error duplicate_row(const IndexedRow& row);

    TableFormatPtr format_;
    ExecContext& context_;
    IndexKeys index_keys_;
    UniqueKeyChecker claims_;
    OverflowWriter overflow_;
    std::vector<std::unique_ptr<IndexWriter>> indexes_;
    RowBuffer buffer_;
    std::string key_, key_bytes_, row_bytes_, noted_;
    std::vector<WrittenRow>* written_ = nullptr;
    TransactionCounts* counts_ = nullptr;
    std::vector<std::string> referenced_;         // see lock_with_next_insert()
    std::vector<const IndexDescriptor*> unique_;  // see has_unique_entries()
    std::shared_ptr<KnownConflicts> known_;       // nullptr if there are none
};

/// Formats a row as "(1, null, abc)" for the detail of a constraint error. Long values are truncated.
std::string failing_row(const Chunk& rows, std::size_t row, const FormatSettings& settings);

}  // namespace aerolith
