#pragma once

#include "executor/rows/table_writer.h"
#include "executor/statements/altered_rows.h"
#include "executor/statements/change_journal.h"
#include "executor/statements/side_transactions.h"
#include "jobs/lasting_job.h"

namespace aerolith {

/// A copy of a table's rows in new storage, as ALTER TABLE wants them, that follows what others
/// write to the table meanwhile. Rows are copied in the order of their keys and in transactions of
/// their own. At any time the copy is what the part of the table that was copied was at one
/// snapshot, so that nothing collides in it that did not collide in the table.
class TableCopy {
  public:
    struct Position {
        std::string key;  ///< rows below it are copied; empty: none is
        std::uint64_t rows = 0;

        void fields(auto& archive) { archive(key, rows); }
    };

    /// `values`: see AlteredRows. `places`: an index id for where each row's copy lies. `from_position`:
    /// one that an earlier copy into these storages has had; then all of its journals have to be followed.
    TableCopy(const RelationPtr& from, const RelationPtr& to, const NewValues& values,
              IndexId places, Position from_position, StatementContext& context, LastingJob& job);

    /// Changes are about to be noted there, and nowhere else by the next catch_up().
    void follow(IndexId journal);
    /// Before the first row, and when the statement has a new transaction.
    Status resume();
    /// What was changed since the last time; how many rows.
    Result<std::size_t> catch_up();
    /// It takes long to look for what is new in the journal: another one had better begin.
    bool has_long_journal() const { return noted_ > kMostNoted; }
    /// The next rows of those that were never copied. REQUIRES: catch_up() was called.
    Status copy_for_a_while(const std::function<Status(const Position&)>& reached);
    bool has_all_rows() const { return has_all_rows_; }

  private:
    using Keys = ChangeJournal::Keys;
    static constexpr std::size_t kMostNoted = 200'000;

    struct Source {
        ChangeJournal journal;
        bool is_new = true;  // nothing of it was read
    };

    Result<std::size_t> read_changes(const std::optional<Snapshot>& since,
                                     const std::function<Status(const Keys&)>& each);
    Status write(const std::function<Status(ExecContext&)>& work);
    Status copy_next(ScanCursor& rows);
    /// Rows with their keys, into the copy.
    Status add(const KeyValueBatch& rows, ExecContext& exec, TableWriter& writer);
    Status add_again(const Keys& keys);
    Status remove(const Keys& keys);
    std::string place_key(std::string_view row_key) const;

    RelationPtr from_, to_;
    const NewValues& values_;
    IndexId places_;
    StatementContext& context_;
    const Oid caller_ = context_.current_role();  // who has written USING and the new defaults
    LastingJob& job_;
    SideTransactions side_;
    std::unique_ptr<AlteredRows> rows_;
    Position position_;
    bool has_all_rows_ = false;
    std::uint64_t expected_ = 0;    // rows
    std::vector<Source> journals_;  // all but the last are ended
    std::size_t noted_ = 0;         // in the last one
    std::optional<Snapshot> seen_;  // pinned; what the copy is like
};

}  // namespace aerolith
