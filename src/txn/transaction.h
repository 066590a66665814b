#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/oid.h"
#include "common/result.h"
#include "runtime/wait.h"
#include "storage/key_value.h"
#include "storage/timestamp.h"
#include "txn/lock_modes.h"
#include "txn/sorted_run.h"
#include "txn/write_memory.h"

namespace aerolith {

enum class IsolationLevel : std::uint8_t { kReadCommitted, kRepeatableRead, kSerializable };

using CommandId = std::uint32_t;
using TransactionId = std::uint32_t;
using SavepointId = std::uint32_t;

/// What a statement sees: everything committed at `timestamp`, and the transaction's own writes by
/// commands below `visible_before`.
struct Snapshot {
    Timestamp timestamp;
    CommandId visible_before = 0;
};

/// What has to be readable at a moment of the past. kRetainedTables: reading another one fails, 72000.
enum class Reach : std::uint8_t { kAllTables, kRetainedTables };

struct TransactionOptions {
    IsolationLevel isolation = IsolationLevel::kReadCommitted;
    bool read_only = false;
    bool deferrable = false;
};

struct CommitOptions {
    /// false: acknowledged before the log is on disk (synchronous_commit = off).
    bool synchronous = true;
    /// Told to every node's sessions (NodeStorageOptions::notified), once and in the order of
    /// commits.
    std::string notifications;
    /// The calling thread has nothing else to do, and may wait for the disk itself.
    bool lends_thread = false;
};

/// kInsertNew promises that the key has no live row (latest() said so under the row lock, or the
/// key is fresh): applying then reads nothing.
enum class PutKind : std::uint8_t { kInsertNew, kReplace };

/// The newest version of a key, whoever wrote it and whenever.
struct LatestVersion {
    enum class Source : std::uint8_t { kNone, kCommitted, kOwn };
    Source source = Source::kNone;
    bool deleted = false;   ///< the newest version is a deletion
    Timestamp commit;       ///< of a committed version
    CommandId command = 0;  ///< of an own version
    bool exists() const { return source != Source::kNone && !deleted; }
};

class CommitBasis;
struct LockName;
struct PreparedHold;
struct PreparedTransaction;
class SessionSlot;
class SpillSpace;
class TransactionManager;
class WriteSet;
class ReadSpans;
class RowsAhead;
struct SegmentPiece;
struct SegmentRequest;

class Transaction;
struct UnpinSnapshot {
    Transaction* transaction;
    void operator()(const Snapshot* snapshot) const;
};
/// Readable as long as it lives, which is not beyond its transaction.
using PastSnapshot = std::unique_ptr<const Snapshot, UnpinSnapshot>;

/// The class of an object that serializable transactions lock which may write: DEFERRABLE waits for them.
inline constexpr std::uint32_t kSerializableWriters = 0;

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
    /// SET TRANSACTION, before the first statement; the session checks PostgreSQL's rules.
    Status set_options(TransactionOptions options);
    std::int64_t start_wall_micros() const { return start_wall_micros_; }
    SessionSlot& session() { return session_; }

    // --- Statements and snapshots
    /// Every statement starts here: the next command id, and in READ COMMITTED a new snapshot.
    /// `newest`: what is known to be the newest commit that anybody was told of before the
    /// statement began, or later; it spares asking the leader of a cluster.
    Result<Snapshot> begin_statement(std::optional<Timestamp> newest = std::nullopt);
    /// The same with a snapshot of what this node has, without asking the leader of a cluster, if
    /// the node hears from one.
    Result<Snapshot> begin_recent_statement();
    /// Makes the writes so far visible to what follows in the same statement (a function's second
    /// query).
    Snapshot advance_command();
    const Snapshot& snapshot() const { return snapshot_; }
    /// What all statements from now on see of others; nothing: each will have its own.
    std::optional<Timestamp> fixed_snapshot() const {
        return snapshot_fixed_ ? std::optional(snapshot_.timestamp) : std::nullopt;
    }
    CommandId command() const { return command_; }
    /// AS OF SYSTEM TIME for the next statement (READ COMMITTED) or all (otherwise). Below the
    /// garbage collector's horizon and in the future it is refused. The statement may only read.
    Result<Snapshot> snapshot_as_of(Timestamp timestamp, Reach reach = Reach::kAllTables);
    /// One of that moment beside the transaction's own, without any of its writes. Refused as above,
    /// with kRetainedTables.
    Result<PastSnapshot> look_back(Timestamp timestamp);
    /// An open cursor keeps its snapshot readable until it is unpinned.
    void pin(const Snapshot& snapshot);
    void unpin(const Snapshot& snapshot);

    // --- Reads
    /// Whether the key has a row in the snapshot; it is then in `out`. `ahead`: see get_ahead().
    Result<bool> get(const Snapshot& snapshot, std::string_view key, RowBuffer& out,
                     const RowsAhead* ahead = nullptr);
    /// Before many get() of rows that other nodes may have: asks for them together.
    Status get_ahead(const Snapshot& snapshot, std::vector<std::string> keys, RowsAhead& ahead);
    Result<std::unique_ptr<ScanCursor>> scan(const Snapshot& snapshot, KeySpan span,
                                             Direction direction = Direction::kForward);
    /// See SegmentStore. What the transaction has written to, and what is at other nodes, has no
    /// cursor.
    SegmentPiece first_piece(const Snapshot& snapshot, const SegmentRequest& request,
                             const KeySpan& span);
    void missed_segments(const SegmentRequest& request, const KeySpan& span, std::size_t rows);
    /// Spans that make up this one, in order, with about as many bytes of committed rows each.
    Result<std::vector<KeySpan>> divide(const KeySpan& span, std::size_t parts);
    /// The newest version, committed or own; its row is in `out`, or the key it moved to when it is
    /// a deletion.
    Result<LatestVersion> latest(std::string_view key, RowBuffer& out);
    /// One that shows a version that latest() has found, and all that was written with it.
    Result<Snapshot> snapshot_with(const LatestVersion& version);
    /// The newest commit that this node shows.
    Timestamp visible() const;
    /// Whether no key from `first` to `last` has a version of any age, committed or own.
    Result<bool> untouched(std::string_view first, std::string_view last);
    /// Whether another transaction committed a version of the key after the snapshot. A result of
    /// false stays valid only while the caller holds the row lock.
    Result<bool> changed_since(const Snapshot& snapshot, std::string_view key);
    /// Of a row the snapshot shows: whether those versions all keep its unique keys, so that a
    /// FOR KEY SHARE lock is as good on the row as the snapshot has it.
    Result<bool> keys_kept_since(const Snapshot& snapshot, std::string_view key);

    /// In SERIALIZABLE: what is read between the two is left unchecked at commit when locks guard
    /// what was found.
    void begin_guarded_reads();
    void end_guarded_reads(bool guarded);

    /// In SERIALIZABLE, after a statement: 40001 now, if it is known that the commit will fail. Else
    /// whether what was read is known to have changed.
    Result<bool> foresee_commit();

    // --- Writes: buffered until commit, on disk if they are many. REQUIRES: the row's lock is held. A row replaced under a
    // weaker one than FOR UPDATE keeps its unique keys.
    Status put(std::string_view key, std::string_view row, PutKind kind);
    /// As put() with kInsertNew for each. The first who reads or writes in the span pays for those, and
    /// cannot be cancelled meanwhile. REQUIRES: they lie in the span, which has an end and is new:
    /// nobody else knows it, and !has_written_in() it.
    Status put_run(KeySpan span, std::unique_ptr<SortedRun> rows);
    /// `moved_to`: the key under which the row lives on, for those who wait for this one.
    Status erase(std::string_view key, std::string_view moved_to = {});
    /// All rows of the index go away some time after commit, when no snapshot can see them any
    /// more.
    void drop_index_on_commit(std::uint32_t index_id);
    /// Returns the approximate size of the writes so far, and the part of that which is in memory.
    std::size_t write_bytes() const;
    std::size_t write_memory_bytes() const;
    /// Returns where other large state of the transaction may spill, or nullptr if nothing may.
    SpillSpace* spill_space() const;
    bool has_writes() const { return write_set_ != nullptr; }
    /// Returns false only if no key of the span has been written.
    bool has_written_in(const KeySpan& span) const;
    bool changes_catalog() const;
    /// Those of the catalog that it has written, undone ones included.
    std::vector<std::string> catalog_keys() const;

    // --- Locks, held to the end or to the rollback of the savepoint they were taken in
    Result<LockOutcome> lock_row(std::string_view key, RowLockMode mode,
                                 WaitPolicy policy = WaitPolicy::kBlock);
    struct RowToLock {
        std::string_view key;
        RowLockMode mode;
    };
    /// See LockManager, for rows that lock_row() is about to be called for.
    bool locks_are_remote() const;
    std::size_t lock_ahead(std::span<const RowToLock> rows);
    /// See LockManager::held().
    Result<std::vector<LockName>> held_locks();
    /// Returns whether the row is locked in any mode. May be false for old locks of a large transaction.
    bool has_locked(std::string_view key) const;
    /// Locks for update, of many keys to insert, those that nobody holds; false: some are left to
    /// lock_row().
    bool claim_rows(std::span<const std::string_view> keys);
    Result<LockOutcome> lock_relation(Oid relation, RelationLockMode mode,
                                      WaitPolicy policy = WaitPolicy::kBlock);
    struct RelationToLock {
        Oid relation;
        RelationLockMode mode;
    };
    /// In their order, each waited for. For a begin_statement() that follows at once: see there.
    Result<std::optional<Timestamp>> lock_relations(std::span<const RelationToLock> relations);
    /// Any other lockable thing: LockClass::kObject with two numbers of the caller's choice.
    Result<LockOutcome> lock_object(LockClass lock_class, std::uint32_t high, std::uint64_t low,
                                    RelationLockMode mode, WaitPolicy policy = WaitPolicy::kBlock);

    // --- Savepoints
    SavepointId savepoint();
    /// Undoes everything after it; the savepoint itself stays.
    void rollback_to(SavepointId savepoint);
    /// Forgets it; its effects belong to the level outside.
    void release(SavepointId savepoint);
    /// The implicit layer of a statement that may fail.
    SavepointId mark_statement() { return savepoint(); }
    void undo_statement(SavepointId mark) {
        rollback_to(mark);
        release(mark);
    }
    void keep_statement(SavepointId mark) { release(mark); }

    // --- End
    /// Everything durable, applied and visible when it returns ok. After an error the transaction
    /// is rolled back.
    Status commit(const CommitOptions& options = {});
    void rollback();

    // --- Two-phase commit (prepared/two_phase_commit.cpp)
    /// Instead of commit(): what was written is kept, and all locks, until another transaction ends
    /// it, over restarts and changes of the leader. 42710: the id is taken. After an error the
    /// transaction is rolled back.
    Status prepare(PreparedTransaction prepared, const CommitOptions& options = {});
    /// For this transaction to end, which nobody else can meanwhile; nothing: there is none. 55000:
    /// somebody else is about to.
    Result<std::optional<PreparedTransaction>> find_prepared(std::string_view id);
    /// It ends with this transaction's commit, and has happened then or not.
    Status end_prepared(const PreparedTransaction& prepared, bool commits);

    bool active() const { return active_; }
    /// Where in a cluster's log what it wrote is, once committed; 0: nowhere, or unknown.
    std::uint64_t log_index() const { return log_index_; }

    /// Assigned on first use, as pg_current_xact_id() does.
    TransactionId transaction_id();
    std::optional<TransactionId> transaction_id_if_assigned() const;

  private:
    friend class TransactionManager;
    Transaction(TransactionManager& manager, SessionSlot& session, TransactionOptions options);

    struct SavepointMark {
        SavepointId id;
        std::size_t undo_position;
        std::size_t lock_position;
        std::size_t dropped_indexes;
        std::size_t basis_position;
        bool read_only;  // what is set after a savepoint lasts as long as that does
    };

    Status take_snapshot(bool recent, std::optional<Timestamp> newest);
    Result<Snapshot> start_statement(bool recent, std::optional<Timestamp> newest);
    Result<Timestamp> newest_snapshot(bool recent);
    /// Spills the writes if they take too much memory.
    Status bound_memory();
    Status spill();
    /// Must precede every request for row locks.
    Status before_row_locks();
    Status ensure_writable();
    bool locked_for_update(std::string_view key) const;
    /// Adds the newest version of a row that was just locked to basis_.
    Status note_locked_row(std::string_view key);
    bool publish_oldest_snapshot();
    /// Keeps the versions of the moment, and of the snapshots that are in use.
    Status protect_past(Timestamp moment, Reach reach);
    Status check_kept(const Snapshot& snapshot, std::string_view key) const;
    void finish();
    bool is_deferrable() const { return options_.read_only && options_.deferrable; }
    Status commit_reads();
    /// Returns the writes as a WriteTransaction: those of the catalog, or all.
    Result<std::string> effects(bool with_rows);
    Status propose_writes(const CommitOptions& options);
    Result<std::string> effects_to_prepare(PreparedHold& hold);
    Result<bool> claim_prepared(std::string_view id);
    Status repeat_effects(std::string_view entry);
    std::vector<SavepointMark>::iterator find_savepoint(SavepointId id);

    TransactionManager& manager_;
    SessionSlot& session_;
    TransactionOptions options_;
    Snapshot snapshot_;
    CommandId command_ = 0;
    std::uint64_t log_index_ = 0;
    bool active_ = true;
    bool has_snapshot_ = false;
    bool snapshot_fixed_ = false;
    bool reads_retained_ = false;  // at a moment that not all tables have any more
    std::optional<Timestamp> serializable_since_;
    std::int64_t start_wall_micros_ = 0;
    WriteMemory::Share memory_;
    std::unique_ptr<WriteSet> write_set_;
    std::unique_ptr<ReadSpans> read_spans_;
    std::unique_ptr<ReadSpans> reads_before_;  // those that may turn out to be guarded
    std::unique_ptr<CommitBasis> basis_;       // in byzantine mode only
    std::vector<SavepointMark> savepoints_;
    SavepointId next_savepoint_ = 1;
    std::vector<Timestamp> pinned_;
    std::vector<std::uint32_t> dropped_indexes_;
    // For the commit
    const PreparedHold* prepares_ = nullptr;
    std::string ends_prepared_;
};

}  // namespace aerolith
