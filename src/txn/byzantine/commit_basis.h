#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "cluster/commands/checked_commit.h"
#include "txn/byzantine/named_locks.h"
#include "txn/locks/lock_modes.h"
#include "txn/writes/write_set.h"

namespace aerolith {

class CommittedRows;
class CancelToken;
class ReadSpans;

/// The state that a transaction in byzantine mode assumes to be unchanged at its commit: the version of each row when
/// the transaction locked it, and the newest commit when it took each lock. An honest leader's locks keep both valid
/// until the commit, where every replica checks them (CommitChecker). Not thread-safe.
class CommitBasis {
  public:
    /// Replicas rescan the ranges that a serializable transaction has read, and apply no other entries meanwhile.
    /// Ranges of the system group beyond this total number of rows are therefore validated by the leader alone.
    static constexpr std::uint64_t kMaxCheckedRows = 100'000;

    Result<bool> has_row(std::string_view key) const { return TRY(version_of(key)).has_value(); }
    /// Records the version of a row that was just locked; 0 if the key has no row. REQUIRES: !has_row(key)
    void note_row(std::string_view key, Timestamp version);
    /// Records a table lock, acquired when `since` was the newest commit. Only the first call per table and mode has an
    /// effect.
    void note_table(Oid table, RelationLockMode mode, Timestamp since);
    /// Records a lock on anything but a table, if NamedLocks accepts it. The transaction must make the reads that rely
    /// on the lock at NamedLock::since or later.
    void note_lock(NamedLock lock);
    /// Like note_lock(), for a row. Call note_row() first, unless `mode` is FOR KEY SHARE.
    Status note_row_lock(std::string_view key, RowLockMode mode, Timestamp since);
    /// Exempts inserts into `span`, which no other transaction can see yet, from the check that the key is unused. A
    /// resumed job may fill such a span a second time.
    void note_new_span(KeySpan span);

    /// Returns 40001 if a holder of a conflicting table lock has committed, which only a Byzantine leader allows. The
    /// table may have been rewritten, so a newer snapshot would miss this transaction's writes.
    Status check_tables(MvccStore& store) const;

    /// Returns the commit conditions of a barrier: an empty commit that prevents the commit of every transaction that
    /// has held a lock on `table` conflicting with `mode` since before `began`.
    CommitConditions barrier(Oid table, RelationLockMode mode, Timestamp began) const;
    /// Exempts this transaction from the barrier that it committed itself (see barrier()), because the barrier's commit
    /// has already checked the transaction's locks.
    void pass_barrier(Oid table, Timestamp began);

    /// Returns the table locks, for the record of a prepared transaction.
    const std::vector<TableLockCondition>& tables() const { return tables_; }
    /// Returns the other locks, for the same record.
    const std::vector<NamedLock>& named_locks() const { return locks_.all(); }
    /// Takes over the locks of a transaction that was prepared at `prepared_at`.
    void note_prepared(const std::vector<TableLockCondition>& tables, std::vector<NamedLock> others,
                       Timestamp prepared_at);

    /// Returns a marker to pass to undo_after().
    std::size_t position() const { return position_; }
    /// Discards everything recorded since position() returned this value.
    void undo_after(std::size_t position);
    /// Moves the recorded row versions to disk; see WriteSet::spill().
    Status spill(SpillSpace& space, const Pause& pause);
    std::size_t spillable_bytes() const { return rows_.spillable_bytes(); }

    /// Returns the commit timestamp of the row version that a write to `key` replaces; 0 for an insert. Returns nullopt
    /// for a change to a key without a lock of its own, such as an index entry: the check of its row covers it.
    Result<std::optional<Timestamp>> replaced_by(WriteEffect effect, std::string_view key) const;
    /// Returns the conditions that replicas check at the commit, with CommitConditions::ticket left unset. `reads` is
    /// the read set of a serializable transaction after ReadSpans::settle(), or nullptr at other isolation levels.
    /// `writes` is nullptr if there are none. Fails if a scan of `rows` fails.
    Result<CommitConditions> conditions(const WriteSet* writes, const ReadSpans* reads,
                                        Timestamp snapshot, CommittedRows& rows,
                                        CancelToken& cancel) const;

  private:
    /// An undo record for one call of note_table(), note_lock() or note_new_span().
    struct Note {
        enum Kind : std::uint8_t { kTable, kLock, kNewSpan };
        std::size_t position;
        Kind kind;
    };
    Result<std::optional<Timestamp>> version_of(std::string_view key) const;
    void add_note(Note::Kind kind);

    std::size_t position_ = 0;
    std::vector<Note> notes_;
    WriteSet rows_;  // maps each key to its version (u64 LE)
    std::vector<TableLockCondition> tables_;
    NamedLocks locks_;
    std::vector<KeySpan> new_spans_;
    bool commits_prepared_ = false;
};

}  // namespace aerolith
