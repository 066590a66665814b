#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "cluster/commands/checked_commit.h"
#include "txn/lock_modes.h"
#include "txn/write_set.h"

namespace aerolith {

class CommittedRows;
class CancelToken;
class ReadSpans;

/// What a transaction in byzantine mode relies on: the version of each row when the transaction
/// locked it, and the newest commit when it locked each table. An honest leader's locks keep both
/// valid until the commit, where every replica checks them (CommitChecker). Not thread-safe.
class CommitBasis {
  public:
    /// Replicas scan what a serializable transaction has read, and apply nothing else meanwhile.
    /// Ranges beyond this many rows in total are validated by the leader alone.
    static constexpr std::uint64_t kMaxCheckedRows = 100'000;

    Result<bool> has_row(std::string_view key) const { return TRY(version_of(key)).has_value(); }
    /// `version`: 0 if the key has no row. REQUIRES: !has_row(key)
    void note_row(std::string_view key, Timestamp version);
    /// The first `since` that is noted for a table and mode counts.
    void note_table(Oid table, RelationLockMode mode, Timestamp since);
    /// Exempts the inserts into a span that no other transaction knows. A job that is resumed may
    /// fill such a span a second time.
    void note_new_span(KeySpan span);

    /// Returns 40001 if a holder of a conflicting table lock has committed, which only a lying leader
    /// allows. The table may have been rewritten, so a newer snapshot would lack the own writes.
    Status check_tables(MvccStore& store) const;

    /// Returns the conditions of a barrier: an empty commit after which no transaction can commit that
    /// has had a lock in conflict with `mode` since before `began`.
    CommitConditions barrier(Oid table, RelationLockMode mode, Timestamp began) const;
    /// Exempts this transaction from that barrier, whose commit has checked its locks instead.
    void pass_barrier(Oid table, Timestamp began);

    /// Returns the table locks, for the record of a prepared transaction.
    const std::vector<TableLockCondition>& tables() const { return tables_; }
    /// Takes over the table locks of a transaction that was prepared at the timestamp.
    void note_prepared(const std::vector<TableLockCondition>& locks, Timestamp prepared_at);

    std::size_t position() const { return position_; }
    /// Drops what was noted since position() returned this value.
    void undo_after(std::size_t position);
    /// Moves the noted rows to disk; see WriteSet.
    Status spill(SpillSpace& space, const Pause& pause);
    std::size_t spillable_bytes() const { return rows_.spillable_bytes(); }

    /// Returns the version that the write replaces; 0 for an insert. Returns nullopt for a change to a
    /// key without a lock of its own, such as an index entry: the check of its row covers it.
    Result<std::optional<Timestamp>> replaced_by(WriteEffect effect, std::string_view key) const;
    /// Returns the conditions for the commit, without a ticket. `reads`: of a serializable
    /// transaction, settled; otherwise nullptr. Fails as a scan of `rows` does.
    Result<CommitConditions> conditions(const ReadSpans* reads, Timestamp snapshot,
                                        CommittedRows& rows, CancelToken& cancel) const;

  private:
    /// A table lock or a new span.
    struct Note {
        std::size_t position;
        bool is_table;
    };
    Result<std::optional<Timestamp>> version_of(std::string_view key) const;
    void add_note(bool is_table);

    std::size_t position_ = 0;
    std::vector<Note> notes_;
    WriteSet rows_;  // the value of each is its version (u64 LE)
    std::vector<TableLockCondition> tables_;
    std::vector<KeySpan> new_spans_;
};

}  // namespace aerolith
