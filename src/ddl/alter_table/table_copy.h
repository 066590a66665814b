#pragma once

#include "ddl/alter_table/altered_rows.h"
#include "ddl/alter_table/change_journal.h"
#include "ddl/statement_context.h"
#include "executor/context.h"
#include "executor/rows/table_writer.h"
#include "jobs/durable_job.h"
#include "txn/session_slot.h"
#include "txn/writes/storage_meter.h"

namespace aerolith {

/// Copies a table's rows into new storage for an online ALTER TABLE, converting them and replaying concurrent writes
/// from change journals. Rows are copied in key order, in separate transactions. The copy always equals the already
/// copied key range of the table at a single snapshot, so it cannot raise a uniqueness conflict that the table did not
/// have.
class TableCopy {
  public:
    struct Position {
        std::string key;  ///< rows before this key are copied; empty if none
        std::uint64_t rows = 0;

        void fields(auto& archive) { archive(key, rows); }
    };

    /// Copies from the table definition `from` to `to`. `values` computes each new or retyped column. `places` is the
    /// id of an index that maps each source row's key to the key of its copy. `from_position` may come from an earlier
    /// copy into the same storage, in which case follow() must be called for all change journals of that copy.
    TableCopy(const RelationPtr& from, const RelationPtr& to, const NewValues& values,
              IndexId places, Position from_position, StatementContext& context, DurableJob& job);

    /// Adds a change journal that writers are about to use. By the next catch_up(), they must use no other journal.
    void follow(IndexId journal);
    /// Prepares to copy from the current position. Call it before the first row and whenever the statement has started
    /// a new transaction.
    Status resume();
    /// Applies to the copy the concurrent writes made since the previous call. Returns the number of changed rows.
    Result<std::size_t> catch_up();
    /// Returns true if the current change journal has grown so long that a new one should be started.
    bool has_long_journal() const { return noted_ > kMaxNoted; }
    /// Copies further rows for about five seconds, calling `reached` after each committed batch. REQUIRES: catch_up()
    /// has been called.
    Status copy_time_slice(const std::function<Status(const Position&)>& reached);
    bool has_all_rows() const { return has_all_rows_; }

  private:
    using Keys = ChangeJournal::Keys;
    static constexpr std::size_t kMaxNoted = 200'000;

    struct Source {
        ChangeJournal journal;
        bool is_new = true;  // no entry has been read yet
    };

    Result<std::size_t> read_changes(const std::optional<Snapshot>& since,
                                     const std::function<Status(const Keys&)>& each);
    /// Runs `work` in an autonomous transaction and commits it if `work` succeeds. The statement's own transaction keeps
    /// its locks and snapshot meanwhile.
    Status write(const std::function<Status(ExecContext&)>& work);
    Status copy_next(ScanCursor& rows);
    /// Converts `rows` and inserts them into the copy.
    Status add(const KeyValueBatch& rows, ExecContext& exec, TableWriter& writer);
    Status recopy_rows(const Keys& keys);
    Status remove(const Keys& keys);
    std::string place_key(std::string_view row_key) const;

    RelationPtr from_, to_;
    const NewValues& values_;
    IndexId places_;
    StatementContext& context_;
    const Oid caller_ = context_.current_role();  // the role that wrote USING and the new defaults
    DurableJob& job_;
    std::unique_ptr<StorageMeter> meter_;  // of `slot_`; may be nullptr
    std::unique_ptr<SessionSlot> slot_;  // of the transactions of write()
    std::unique_ptr<AlteredRows> rows_;
    Position position_;
    bool has_all_rows_ = false;
    std::uint64_t expected_ = 0;    // estimated number of rows
    std::vector<Source> journals_;  // only the last still receives writes
    std::size_t noted_ = 0;         // number of entries in the last journal
    std::optional<Snapshot> seen_;  // the pinned snapshot that the copy reflects
};

}  // namespace aerolith
