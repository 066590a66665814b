#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/oid.h"
#include "common/result.h"
#include "runtime/wait.h"
#include "storage/encoding/key_value.h"
#include "storage/timestamp.h"
#include "txn/change_log.h"
#include "txn/commit/ssi_transaction.h"
#include "txn/locks/lock_modes.h"
#include "txn/protocol/prefetched_versions.h"
#include "txn/rows/read_batcher.h"
#include "txn/writes/sorted_run.h"
#include "txn/writes/write_memory.h"
#include "txn/writes/write_types.h"

namespace aerolith {

enum class IsolationLevel : std::uint8_t { kReadCommitted, kRepeatableRead, kSerializable };

using TransactionId = std::uint32_t;
using SavepointId = std::uint32_t;

/// The data visible to a statement: everything committed at or before `timestamp`, plus the transaction's own writes by
/// commands below `visible_before`.
struct Snapshot {
    Timestamp timestamp;
    CommandId visible_before = 0;
};

/// Which tables must be readable at a past timestamp. With kRetainedTables, only tables with a long enough history
/// retention must be; reading any other table then fails with 72000.
enum class HistoryScope : std::uint8_t { kAllTables, kRetainedTables };

struct TransactionOptions {
    IsolationLevel isolation = IsolationLevel::kReadCommitted;
    bool read_only = false;
    bool deferrable = false;
};

struct CommitOptions {
    /// If false, the commit is acknowledged before the log is on disk (synchronous_commit = off).
    bool synchronous = true;
    /// Encoded notifications, which the commit records in a journal (JournalKind::kNotifications).
    std::string notifications;
    /// True if the calling thread is otherwise idle, so that it may write and sync the log itself.
    bool lends_thread = false;
};

/// The newest version of a key, regardless of any snapshot: either committed or written by this transaction.
struct LatestVersion {
    enum class Source : std::uint8_t { kNone, kCommitted, kOwn };
    Source source = Source::kNone;
    bool deleted = false;   ///< the newest version is a deletion
    Timestamp commit;       ///< the commit timestamp; set for kCommitted
    CommandId command = 0;  ///< the command that wrote the version; set for kOwn
    bool exists() const { return source != Source::kNone && !deleted; }
};

class CommitBasis;
struct CommitConditions;
class CommitGroups;
class GroupLocks;
struct LockName;
struct PreparedHold;
struct PreparedTransaction;
class SessionSlot;
class SpillSpace;
class SsiTransaction;
class CommittedRows;
class TransactionManager;
class WriteSet;
class ReadSpans;
struct SegmentPiece;
struct SegmentRequest;

class Transaction;
struct UnpinSnapshot {
    Transaction* transaction;
    void operator()(const Snapshot* snapshot) const;
};
/// A pinned snapshot of a past timestamp, readable until it is destroyed. Must not outlive its transaction.
using PastSnapshot = std::unique_ptr<const Snapshot, UnpinSnapshot>;

/// One transaction of one session. Used by one fiber at a time; parallel readers may share get()
/// and scan() while nothing writes. Destroying it rolls back.
class Transaction {
  public:
    ~Transaction();
    Transaction(const Transaction&) = delete;
    Transaction& operator=(const Transaction&) = delete;

    IsolationLevel isolation() const { return options_.isolation; }
    bool read_only() const { return options_.read_only; }
    const TransactionOptions& options() const { return options_; }
    /// Implements SET TRANSACTION. Returns 25001 if the isolation level changes after the first snapshot; the session
    /// enforces PostgreSQL's other rules.
    Status set_options(TransactionOptions options);
    std::int64_t start_wall_micros() const { return start_wall_micros_; }
    SessionSlot& session() { return session_; }

    // --- Statements and snapshots
    /// Starts a statement: advances the command id and returns the statement's snapshot, which in READ COMMITTED is a
    /// new one. If given, `newest` must be at or above every commit acknowledged before the statement began; it saves a
    /// round trip to the leader.
    Result<Snapshot> begin_statement(std::optional<Timestamp> newest = std::nullopt);
    /// Like begin_statement(), but takes a possibly stale local snapshot without contacting the leader, provided that
    /// this node is in touch with a leader.
    Result<Snapshot> begin_recent_statement();
    /// Like begin_statement(), for a statement that reads only the row at `key`. The row's commit group supplies the row
    /// and a snapshot, which may miss recent commits of other rows. With `lock`, also acts as lock_if_unchanged().
    /// REQUIRES: lock_relations_locally() has returned true for this statement.
    Result<Snapshot> begin_point_statement(std::string_view key, std::optional<RowLockMode> lock);
    /// Like begin_point_statement(), for a statement that reads no row at its snapshot. Sends no message.
    Result<Snapshot> begin_blind_statement();
    /// Calls `run`, which may read at the snapshot of begin_blind_statement() after all. A read fails with read_restart()
    /// if the snapshot may miss an acknowledged commit that affects it, and so does a request for a row lock that would
    /// wait. See docs/internals/provisional-snapshots.md.
    Status with_provisional_reads(const std::function<Status()>& run);
    bool is_provisional(const Snapshot& snapshot) const { return read_time(snapshot).ticket != 0; }
    /// Returns, for another node, what it needs to read `spans` as this transaction does. Returns nullopt if the
    /// transaction's writes in them are too large, or if they belong to a temporary table.
    Result<std::optional<std::string>> export_view(const Snapshot& snapshot,
                                                   std::span<const KeySpan> spans);
    /// Makes this new, read-only transaction see what export_view() has returned, and returns the snapshot for that.
    Result<Snapshot> import_view(std::string_view view);
    /// Returns a timestamp that includes all commits acknowledged before the statement began, and all that are visible
    /// on this node. Contacts the oracle if the statement has not done so.
    Result<Timestamp> current_timestamp();
    /// Makes the writes so far visible to the rest of the statement, such as a function's next query, like PostgreSQL's
    /// CommandCounterIncrement(). Returns the updated snapshot.
    Snapshot advance_command();
    const Snapshot& snapshot() const { return snapshot_; }
    /// Returns the snapshot timestamp that all further statements will use, or nullopt if the next statement takes a
    /// new snapshot.
    std::optional<Timestamp> fixed_snapshot() const {
        return snapshot_fixed_ ? std::optional(snapshot_.timestamp) : std::nullopt;
    }
    CommandId command() const { return command_; }
    /// Implements AS OF SYSTEM TIME, for the next statement in READ COMMITTED and otherwise for the whole transaction.
    /// The statement may only read. Fails with 72000 if `timestamp` is below the garbage collection horizon, 22023 if
    /// it is in the future, and 25001 if the transaction has written.
    Result<Snapshot> snapshot_as_of(Timestamp timestamp,
                                    HistoryScope reach = HistoryScope::kAllTables);
    /// Returns an additional snapshot at `timestamp`, which shows none of this transaction's writes. Checks `timestamp`
    /// as snapshot_as_of() does with kRetainedTables.
    Result<PastSnapshot> past_snapshot_at(Timestamp timestamp);
    /// Protects the snapshot from garbage collection until unpin(). Used by open cursors.
    void pin(const Snapshot& snapshot);
    void unpin(const Snapshot& snapshot);

    // --- Reads
    /// Reads the row at `key` in the snapshot into `out`, and returns whether it exists. With a `batcher`, a request to
    /// another node also reads `next_keys`, the keys of the same index that the caller reads next.
    Result<bool> get(const Snapshot& snapshot, std::string_view key, RowBuffer& out,
                     ReadBatcher* batcher = nullptr,
                     std::span<const std::string_view> next_keys = {});
    /// Returns a cursor over the rows of `span` that are visible in the snapshot, including this transaction's writes.
    Result<std::unique_ptr<ScanCursor>> scan(const Snapshot& snapshot, KeySpan span,
                                             Direction direction = Direction::kForward,
                                             const ScanHints& hints = {});
    /// Records that the committed rows of `span` are read from a cache, for SERIALIZABLE validation. Fails with 72000
    /// like scan().
    Status note_read(const Snapshot& snapshot, const KeySpan& span);
    /// Records, for SERIALIZABLE validation, that the transaction depends on the snapshot's version of `key`. latest()
    /// does not record its reads.
    void note_key_read(std::string_view key);
    /// Calls `each` for the keys of `span` that this transaction has written and the snapshot sees, with nullopt for a
    /// deletion. Returns the first error.
    Status scan_own_writes(const Snapshot& snapshot, const KeySpan& span,
                           const std::function<Status(std::string_view key,
                                                      std::optional<std::string_view> row)>& each);
    /// Returns the leading subrange of `span` for a columnar scan (see SegmentPiece). It has no cursor, and must be
    /// read with scan(), if this transaction has written to it or if its rows are on other nodes.
    SegmentPiece first_piece(const Snapshot& snapshot, const SegmentRequest& request,
                             const KeySpan& span);
    /// Reports that `rows` rows of `span` were scanned without columnar segments, so that segments may be built for it.
    void missed_segments(const SegmentRequest& request, const KeySpan& span, std::size_t rows);
    /// Splits `span` into consecutive ranges, in key order, with about the same size of committed rows each. For
    /// `at`, see CommittedRows::divide().
    Result<std::vector<KeySpan>> divide(const KeySpan& span, std::size_t parts, Timestamp at = {});
    /// Returns the newest version of `key`, committed or written by this transaction, and copies its row to `out`. For
    /// a deletion, `out` receives the key to which the row moved, if any.
    Result<LatestVersion> latest(std::string_view key, RowBuffer& out);
    /// Reads, in one batch, the newest versions of those of `keys` that are stored on other nodes. Best effort.
    PrefetchedVersions prefetch_latest(std::span<const std::string_view> keys);
    /// Like latest(), but returns nullopt instead of asking another node.
    Result<std::optional<LatestVersion>> latest_if_cheap(std::string_view key, RowBuffer& out);
    /// Returns the number of rows that cost about as much to read as the request for them.
    std::size_t rows_per_request() const;
    /// Like latest(), but ignores the commits since prefetch_latest() for the keys in `prefetched`.
    Result<LatestVersion> latest(std::string_view key, RowBuffer& out,
                                 const PrefetchedVersions& prefetched);
    /// Like latest(), but for the table row that had `key` in the snapshot. If another transaction has since deleted that
    /// row or changed its key, returns that deletion, even if another row has the key now.
    Result<LatestVersion> follow(const Snapshot& snapshot, std::string_view key, RowBuffer& out);
    /// Returns true if two commands of this transaction have changed the row at `key` since the snapshot.
    Result<bool> changed_twice_since(const Snapshot& snapshot, std::string_view key);
    /// Returns a snapshot that includes a version found by latest(), and all other writes of the same commit.
    Result<Snapshot> snapshot_with(const LatestVersion& version);
    /// Returns the timestamp of the newest commit that is visible on this node.
    Timestamp visible() const;
    /// Returns whether another transaction committed a version of the key after the snapshot. A result of false stays
    /// valid only while the caller holds the row lock. Under FOR KEY SHARE, it may ignore updates since the lock.
    Result<bool> changed_since(const Snapshot& snapshot, std::string_view key);
    /// Returns whether all versions committed after the snapshot kept the row's unique keys, so that a FOR KEY SHARE
    /// lock is also valid for the snapshot's version. REQUIRES: the row is visible in the snapshot.
    Result<bool> keys_kept_since(const Snapshot& snapshot, std::string_view key);

    /// Starts a group of reads, such as a constraint check, whose results the caller may protect with locks instead of
    /// SSI validation. End it with end_guarded_reads(). Only has an effect in SERIALIZABLE.
    void begin_guarded_reads();
    /// Ends the group of reads that begin_guarded_reads() started. If `guarded` is true, locks protect their results,
    /// and the reads are not validated at commit.
    void end_guarded_reads(bool guarded);

    /// Checks a SERIALIZABLE transaction after a statement. Returns 40001 if it could not commit now;
    /// otherwise returns whether the transaction's reads are known to have been overwritten.
    Result<bool> precheck_commit();
    /// Returns 40001 if a SERIALIZABLE transaction has seen that the unique `key` was absent, by reading it or `row_key`,
    /// the row that has it now. Call it before reporting the key as a duplicate, which would contradict that read.
    /// If the key's writer has not read the table, PostgreSQL reports the duplicate, so only the commit fails.
    Status check_duplicate(std::string_view key, std::string_view row_key);
    /// Stops this transaction's reads from aborting other transactions. REQUIRES: it will not commit after this call.
    void unregister_reads();
    /// Returns whether SERIALIZABLE validation needs to know the reads, so that they must go through this object.
    bool must_track_reads() const;

    // --- Writes. They are buffered until commit, and spill to disk if they are large. REQUIRES: the row's lock is
    // held, and a row replaced under a lock weaker than FOR UPDATE keeps its unique keys.
    /// Inserts or replaces a row. Fails with 25006 in a read-only transaction, and with 54000 if the row is too big.
    Status put(std::string_view key, std::string_view row, PutKind kind);
    /// Inserts all `rows`, like put() with kInsertNew. They are copied into the write buffer only at the first read or
    /// write in `span`, which cannot be cancelled during the copy.
    /// REQUIRES: all rows are within `span`; `span` has an end; no other transaction can see it; and
    /// !has_written_in(span).
    Status put_run(KeySpan span, std::unique_ptr<SortedRun> rows);
    /// Deletes a row. If an update changed the row's key, `moved_to` is the new key, so that transactions waiting for
    /// the row can follow it. It is kTableRowDeleted for any other deletion of a table row.
    Status erase(std::string_view key, std::string_view moved_to = {});
    /// Schedules the removal of all rows of the index. They are removed after the commit, once no snapshot can see
    /// them.
    void drop_index_on_commit(std::uint32_t index_id);
    /// Returns the approximate size of the writes so far, in memory and on disk.
    std::size_t write_bytes() const;
    /// Returns the part of write_bytes() that is in memory.
    std::size_t write_memory_bytes() const;
    /// Returns the temporary disk space for other large state of the transaction, or nullptr if spilling is disabled.
    SpillSpace* spill_space() const;
    bool has_writes() const { return write_set_ != nullptr; }
    /// Returns false only if no key of the span has been written.
    bool has_written_in(const KeySpan& span) const;
    bool changes_catalog() const;
    /// Returns the catalog keys that this transaction has written, including writes that were rolled back.
    std::vector<std::string> catalog_keys() const;

    // --- The change stream (change_log.cpp)
    /// Returns whether changes of `table` must be appended to change_log(), because the database has a replication
    /// slot. REQUIRES: the table is locked for writing or is new; or `table` is kUnrecordedChangesLock.
    Result<bool> records_changes(Oid table) {
        if (table != recording_.table) TRY(decide_recording(table));
        return recording_.records;
    }
    /// Returns whether a slot needs the rows of `table`, which may also be an ancestor of the written table. After DDL,
    /// all rows are needed, because the transaction may detach a partition, write it, and attach it again.
    /// REQUIRES: records_changes() has just returned true for the written table.
    bool records_rows_of(Oid table) const;
    /// Returns whether a slot needs the rows of all tables in publications. REQUIRES: as for records_rows_of().
    bool records_published_rows() const;
    ChangeLog& change_log();
    /// Returns the records that the commit appends to the database's ledger. Fails with 25006 if read-only.
    Result<ChangeLog*> ledger_log();
    /// Sets the origin with which the transaction appears in the change stream.
    void set_origin(ChangeOrigin origin) { change_log().origin = std::move(origin); }
    /// Returns a number that is 0 until the transaction writes to the catalog, and grows with each such write.
    std::uint64_t catalog_write_bytes() const;

    // --- Locks. They are held until the transaction ends or rolls back to an earlier savepoint.
    Result<LockOutcome> lock_row(std::string_view key, RowLockMode mode,
                                 WaitPolicy policy = WaitPolicy::kBlock);
    struct RowToLock {
        std::string_view key;
        RowLockMode mode;
    };
    /// Locks, in one batch, rows for which lock_row() is about to be called. Does not wait: it stops at the first row
    /// that is unavailable. Returns the number of rows locked. As with lock_row(), the
    /// reply of a commit group includes the rows, for get(), latest() and changed_since().
    /// REQUIRES: a lock on an index entry that turns out to exist is rolled back. Such an entry can be deleted by a
    /// transaction that locks only its row.
    std::size_t lock_ahead(std::span<const RowToLock> rows);
    /// Returns the reader of committed rows, which knows where they are stored.
    CommittedRows& committed_rows() const;
    /// Like lock_ahead(), for table rows for which get() and then lock_row() are about to be called. Also stops at a row
    /// that is absent or newer than the snapshot. Locks nothing unless that saves a round trip.
    /// REQUIRES: `mode` is stronger than FOR KEY SHARE.
    void lock_if_unchanged(const Snapshot& snapshot, std::span<const std::string_view> keys,
                           RowLockMode mode);
    /// Returns all locks of the transaction. Fails with 54000 if this node no longer has the complete list.
    Result<std::vector<LockName>> held_locks();
    /// Returns whether the row is locked in `mode` or a stronger one. May be false for old locks of a large transaction.
    bool has_locked(std::string_view key, RowLockMode mode = RowLockMode::kKeyShare) const;
    /// Takes FOR UPDATE locks on keys that are about to be inserted, and then FOR KEY SHARE locks on `referenced`, without
    /// waiting. Returns true if `keys` are all locked and have no row. Otherwise the caller must lock and check each of
    /// them, and no key that has a row is locked, which could deadlock with a writer of that row.
    bool lock_absent(std::span<const std::string_view> keys,
                     std::span<const std::string> referenced = {});
    Result<LockOutcome> lock_relation(Oid relation, RelationLockMode mode,
                                      WaitPolicy policy = WaitPolicy::kBlock);
    struct RelationToLock {
        Oid relation;
        RelationLockMode mode;
    };
    /// Locks the relations in order, blocking on each. Returns the newest commit timestamp at the time when all were
    /// held, if known. It may be passed as `newest` to a begin_statement() that follows immediately.
    Result<std::optional<Timestamp>> lock_relations(std::span<const RelationToLock> relations);
    /// Like lock_relations(), but sends no message. A result of true also means that this node has applied every
    /// committed change of the catalog. Otherwise nothing is locked. Needs commit groups and READ COMMITTED to succeed.
    Result<bool> lock_relations_locally(std::span<const RelationToLock> relations);
    /// Like lock_relations(), for a caller that needs a current catalog but no snapshot. Usually sends no message if the
    /// cluster has commit groups.
    Status hold_relations(std::span<const RelationToLock> relations);
    /// Locks an object other than a row or relation, identified by two numbers of the caller's choice.
    /// REQUIRES: `lock_class` is LockClass::kObject, or kAdvisory for the numbers of an advisory_tag().
    Result<LockOutcome> lock_object(LockClass lock_class, std::uint32_t high, std::uint64_t low,
                                    RelationLockMode mode, WaitPolicy policy = WaitPolicy::kBlock);

    // --- Savepoints
    SavepointId savepoint();
    /// Undoes all writes and releases all locks since the savepoint. The savepoint itself remains.
    void rollback_to(SavepointId savepoint);
    /// Releases the savepoint and all later ones. Their changes become part of the enclosing level.
    void release(SavepointId savepoint);
    /// Creates the implicit savepoint of a statement that may fail. End it with undo_statement() or keep_statement().
    SavepointId mark_statement() { return savepoint(); }
    void undo_statement(SavepointId mark) {
        rollback_to(mark);
        release(mark);
    }
    void keep_statement(SavepointId mark) { release(mark); }

    // --- End
    /// Commits. On success the writes are applied and visible, and durable unless `options.synchronous` is false. The
    /// transaction also ends on an error: it is rolled back, unless the error means that the outcome is unknown (see
    /// CommitManager::commit()).
    Status commit(const CommitOptions& options = {});
    void rollback();

    // --- Two-phase commit (transaction_two_phase.cpp)
    /// Implements PREPARE TRANSACTION, in place of commit(). The writes and all locks are kept, across restarts and
    /// failovers, until another transaction calls end_prepared(). Fails with 42710 if the id is in use. After an error
    /// the transaction is rolled back.
    Status prepare(PreparedTransaction prepared, const CommitOptions& options = {});
    /// Finds a prepared transaction and locks it, so that only this transaction can end it. Returns nullopt if there is
    /// none with that id. Fails with 55000 if another transaction is ending it.
    Result<std::optional<PreparedTransaction>> find_prepared(std::string_view id);
    /// Commits (if `commits`) or rolls back a prepared transaction, atomically with the commit of this transaction.
    Status end_prepared(const PreparedTransaction& prepared, bool commits);

    bool active() const { return active_; }
    /// Returns the index of the commit in the cluster's log, or 0 if the transaction logged nothing or the index is
    /// unknown.
    std::uint64_t log_index() const { return log_index_; }

    /// Returns the transaction id, assigning one on first use as pg_current_xact_id() does.
    TransactionId transaction_id();
    std::optional<TransactionId> transaction_id_if_assigned() const;

  private:
    friend class EndorsedTransaction;
    friend class TransactionManager;
    Transaction(TransactionManager& manager, SessionSlot& session, TransactionOptions options);

    struct SavepointMark {
        SavepointId id;
        std::size_t undo_position;
        std::size_t lock_position;
        std::size_t dropped_indexes;
        std::size_t basis_position;
        bool read_only;  // restored when the savepoint ends
        ChangeLog::Mark changes, ledger;
        std::size_t group_lock_position;
    };

    Status take_snapshot(bool recent, std::optional<Timestamp> newest);
    Result<Snapshot> start_statement(bool recent, std::optional<Timestamp> newest);
    Result<Timestamp> newest_snapshot(bool recent);
    Result<Timestamp> begin_serializable();
    /// Spills the writes if they take too much memory.
    Status bound_memory();
    Status spill();
    /// Assigns the transaction id and spills row locks that take too much memory. Must precede every request for row
    /// locks.
    Status before_row_locks();
    Status ensure_writable();
    /// REQUIRES: this node is in a cluster.
    GroupLocks& group_locks();
    /// Returns the snapshot for begin_point_statement(), or nullopt if the oracle has to supply one.
    Result<std::optional<Timestamp>> point_snapshot(std::string_view key,
                                                    std::optional<RowLockMode> lock);
    Result<bool> lock_under_catalog_lease(std::span<const RelationToLock> relations);
    Result<Snapshot> begin_without_oracle(Timestamp timestamp);
    ReadTime read_time(const Snapshot& snapshot) const {
        return snapshot.timestamp == provisional_.at ? provisional_ : snapshot.timestamp;
    }
    /// Ends the CatalogLease of every node, and prevents new ones until the transaction ends.
    Status recall_catalog_leases();
    bool locked_for_update(std::string_view key) const;
    /// Records the newest version of a row that was just locked, for the commit checks of byzantine mode (CommitBasis).
    Status note_locked_row(std::string_view key);
    /// Reads, in one batch, those of the locked rows that the replies of their groups have not included.
    void cache_locked_rows(std::span<const RowToLock> rows);
    /// Implements LockedRowCache::find() for the locks of this transaction.
    const PrefetchedVersions::Version* find_locked(std::string_view key, Timestamp snapshot) const;
    /// Implements latest(). Reads the committed version only if `known` is nullptr.
    Result<LatestVersion> own_or_committed(std::string_view key, RowBuffer& out,
                                           const PrefetchedVersions::Version* known);
    /// Returns the timestamp back to which a replica must have the history of a row to serve latest().
    Timestamp history_needed() const {
        return has_snapshot_ ? snapshot_.timestamp : Timestamp{UINT64_MAX};
    }
    bool publish_oldest_snapshot();
    /// Protects the versions visible at `moment`, and at the snapshots in use, from garbage collection.
    Status protect_past(Timestamp moment, HistoryScope reach);
    Status check_kept(const Snapshot& snapshot, std::string_view key) const;
    void finish();
    /// READ ONLY ends with the savepoint in which it was set.
    bool stays_read_only() const {
        return options_.read_only && (savepoints_.empty() || savepoints_.front().read_only);
    }
    bool is_deferrable() const { return stays_read_only() && options_.deferrable; }
    Status commit_reads();
    /// Calls propose_writes(), and then stores the rows of temporary tables.
    Status commit_writes(const CommitOptions& options);
    /// Commits an empty transaction with the conditions, in a session of its own that holds no locks.
    Status commit_barrier(CommitConditions conditions);
    /// Implements lock_absent() for keys of one index that are locked on this node.
    Result<bool> claim_absent(std::span<const std::string_view> keys);
    /// Returns the writes encoded as a WriteTransaction: all of them if `with_rows`, otherwise only the catalog writes.
    Result<std::string> effects(bool with_rows);
    Status propose_writes(const CommitOptions& options);
    Result<std::string> effects_to_prepare(PreparedHold& hold);
    Result<bool> claim_prepared(std::string_view id);
    Status replay_writes(std::string_view entry);
    Result<bool> database_has_slot();
    Status decide_recording(Oid table);
    /// Sets change_head_ if the transaction belongs in the change stream, and ledger_head_ if in the ledger.
    Status seal_changes(bool synchronous);
    std::vector<SavepointMark>::iterator find_savepoint(SavepointId id);

    TransactionManager& manager_;
    SessionSlot& session_;
    TransactionOptions options_;
    Snapshot snapshot_;
    ReadTime provisional_{Timestamp()};
    CommandId command_ = 0;
    std::uint64_t log_index_ = 0;
    bool active_ = true;
    bool has_snapshot_ = false;
    bool snapshot_fixed_ = false;
    bool may_miss_commits_ = false;  // the statement has skipped the oracle
    bool reads_retained_ = false;    // reads at a timestamp below the default GC horizon
    std::optional<Timestamp> serializable_since_;
    std::int64_t start_wall_micros_ = 0;
    WriteMemory::Share memory_;
    std::unique_ptr<WriteSet> write_set_;
    std::unique_ptr<ReadSpans> read_spans_;
    std::unique_ptr<ReadSpans> reads_before_;  // read set saved by begin_guarded_reads()
    std::unique_ptr<CommitBasis> basis_;       // in byzantine mode only
    std::vector<SavepointMark> savepoints_;
    SavepointId next_savepoint_ = 1;
    std::vector<Timestamp> pinned_;
    std::vector<std::uint32_t> dropped_indexes_;
    std::string shares_;  // the encoded writes of PutKind::kShare
    // Used by the commit: the transaction being prepared, or the key of the prepared transaction being ended
    const PreparedHold* prepares_ = nullptr;
    std::string ends_prepared_;

    /// The last result of records_changes(), valid while the table's lock is held.
    struct Recording {
        Oid table = kInvalidOid;
        bool records = false;
    } recording_;
    std::unique_ptr<ChangeLog> change_log_;
    std::string change_head_;
    std::unique_ptr<ChangeLog> ledger_log_;
    std::string ledger_head_;
    std::unique_ptr<GroupLocks> group_locks_;  // see group_locks()
    std::unique_ptr<SsiTransaction> ssi_;      // refers to the read set; null unless SSI tracks it
    bool has_contradicted_reads_ = false;      // see check_duplicate()
    /// The row that begin_point_statement() has read.
    struct PointRow {
        std::string key;
        Timestamp at;
        std::optional<std::string> row;
    } point_row_;
};

}  // namespace aerolith
