#pragma once

#include <set>

#include "executor/context.h"
#include "executor/overflow/overflow_writer.h"
#include "executor/rows/index_writer.h"
#include "executor/rows/unique_claims.h"

namespace aerolith {

/// A row as it is in the store now.
struct WrittenRow {
    std::string key, bytes;
};

/// Writes rows of one table with their index entries, and enforces uniqueness. Chunks hold the live
/// columns.
class TableWriter {
  public:
    TableWriter(const RelationPtr& table, ExecContext& context);
    TableWriter(const TableWriter&) = delete;

    const TableFormat& format() const { return *format_; }
    /// What is inserted or updated from now on goes there, too.
    void record(std::vector<WrittenRow>& rows) { written_ = &rows; }
    /// For what statements write; not for rows that are only written anew.
    void count_in(TransactionCounts* counts) { counts_ = counts; }
    /// See OverflowWriter::expect().
    void expect(const UnreadValues& unread) { overflow_.expect(unread); }

    /// Where an insert collided: which constraint, and the storage key of the row in the way.
    struct Conflict {
        const IndexDescriptor* index = nullptr;
        std::string row_key;
        std::string entry_key;  // of the index; empty when its keys are the table's own
    };
    /// Looks for rows in the way, in the named indexes (empty: all unique ones); locks what an
    /// insert locks, but not the row it finds.
    Result<std::optional<Conflict>> find_conflict(const Chunk& rows, std::size_t row,
                                                  const std::vector<Oid>& indexes);
    /// Where another node decides about locks: asks together for those that the rows' entries in
    /// unique indexes are about to take one by one.
    void lock_entries_ahead(const Chunk& rows, const std::vector<std::string_view>& keys);
    /// The same for find_conflict(), and for the rows that it will find, which are to be locked so;
    /// nothing: not at all.
    void lock_conflicts_ahead(const Chunk& rows, const std::vector<Oid>& indexes,
                              std::optional<RowLockMode> others);
    /// Whether the row found is still in the way, now that it is locked.
    Result<bool> persists(const Conflict& conflict);
    /// All rows of the chunk. 23505 when a unique constraint is violated. `keys` gets where they
    /// lie, until the next call.
    Status insert(const Chunk& rows, std::vector<std::string_view>* keys = nullptr);
    /// REQUIRES: the old row is locked. `old_key` is its storage key.
    Status update(std::string_view old_key, const Chunk& old_rows, const Chunk& new_rows,
                  std::size_t row);
    /// `moved_to`: see Transaction::erase().
    Status erase(std::string_view key, const Chunk& rows, std::size_t row,
                 std::string_view moved_to = {});
    /// See IndexWriter.
    void begin_load();
    Status end_load();

  private:
    IndexedTable indexed() { return {*format_, index_keys_, context_}; }
    /// For who copies the table's rows meanwhile.
    Status note_change(std::string_view row_key);
    /// Views into key_bytes_.
    Result<std::vector<std::string_view>> new_keys(const Chunk& rows);
    Result<bool> all_new(const std::vector<std::string_view>& keys);
    /// Whether it pays to ask for locks of so many rows together.
    /// If the key of the row is from a block of the TriggerBatch, locks the keys of the whole block.
    void lock_reserved_keys(Chunk row, std::string_view key);
    bool locks_ahead(std::size_t rows) const;
    /// Calls `inspect` while as many of the rows as are free are locked for sharing, with their count.
    void while_shared(const std::vector<std::string_view>& keys,
                      const std::function<void(std::size_t)>& inspect);
    void find_taken(const std::vector<std::string_view>& keys);
    /// lock_conflicts_ahead() for a unique index other than the table's key.
    Status lock_entry_conflicts_ahead(const Chunk& rows, const IndexDescriptor& index,
                                      std::optional<RowLockMode> others);
    Status change_entries(const IndexedRow* before, const IndexedRow* after);
    const IndexDescriptor* key_index() const;
    Error duplicate_row(const IndexedRow& row);

    TableFormatPtr format_;
    ExecContext& context_;
    IndexKeys index_keys_;
    UniqueClaims claims_;
    OverflowWriter overflow_;
    std::vector<std::unique_ptr<IndexWriter>> indexes_;
    RowBuffer buffer_;
    std::string key_, key_bytes_, row_bytes_, noted_;
    std::vector<WrittenRow>* written_ = nullptr;
    TransactionCounts* counts_ = nullptr;
    std::set<std::string, std::less<>> taken_;  // keys of rows that are in the way for sure
    /// The same for the keys of unique index entries, with the keys of their rows.
    std::map<std::string, std::string, std::less<>> taken_entries_;
};

/// "(1, null, abc)" for the detail of constraint errors.
std::string failing_row(const Chunk& rows, std::size_t row, const FormatSettings& settings);

}  // namespace aerolith
