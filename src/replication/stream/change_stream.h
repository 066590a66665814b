#pragma once

#include <mutex>

#include "replication/stream/change_reader.h"
#include "runtime/wait.h"
#include "txn/transaction_manager.h"
#include "txn/writes/recorded_tables.h"

namespace aerolith {

/// The properties of a logical replication slot that are fixed at its creation.
struct SlotDefinition {
    std::string name;
    std::string plugin;
    Oid database = kInvalidOid;
    bool temporary = false;  ///< stays acquired by its session, and is dropped when that ends
    RecordedTables
        tables{};  ///< its readers can also get changes of other tables, but not all of them
    /// The role whose part of max_replication_slots it uses; invalid for a superuser or the server.
    Oid creator = kInvalidOid;

    /// Returns whether the server itself consumes the slot. It then includes unlogged tables, and does not count
    /// towards max_replication_slots.
    bool is_internal() const { return plugin == "aerolith"; }
    /// Omits `creator`, which slot_rows.cpp stores as an optional last field.
    void fields(auto& archive) { archive(name, plugin, database, temporary, tables); }
};

/// The durable state of a slot.
struct SlotState {
    SlotDefinition definition;
    /// The consistent point: a snapshot at it shows exactly the transactions that the slot omits. Zero during creation.
    Timestamp consistent;
    Lsn confirmed = 0;
    bool invalidated = false;
    /// Counters for pg_stat_replication_slots. They are saved together with `confirmed`.
    std::int64_t total_transactions = 0, total_bytes = 0, reset_micros = 0;

    void fields(auto& archive) {
        archive(definition, consistent, confirmed, invalidated, total_transactions, total_bytes,
                reset_micros);
    }
};

/// A slot as shown by monitoring.
struct SlotStatus {
    SlotState state;
    std::optional<std::int32_t> active_process = {};
    std::int64_t retained_bytes = 0;
    std::int64_t lag_micros = 0;  ///< the age of the oldest retained transaction
};

/// Identifies the session or job that uses a slot. `cancel` must outlive the acquired slot.
struct SlotUser {
    std::int32_t process_id;
    Oid database;
    CancelToken& cancel;
};

class SlotLock;
class SlotMaintenance;
struct ReadProgress;

/// The services of a node that its change stream uses. All must be thread-safe and outlive the stream.
struct ChangeStreamHost {
    TransactionManager& transactions;
    /// Returns the latest committed catalog of a database.
    std::function<Result<CatalogPtr>(Oid database)> catalog;
    /// Returns the server-wide value of an integer setting.
    std::function<std::int64_t(std::string_view name)> setting;
    /// Returns whether this node is the leader or runs in single-node mode.
    std::function<bool()> leads;
    std::function<void(Severity, const std::string&)> report;
};

/// Modifies a slot in place; nullopt stands for a slot that does not exist. May be called more than once.
using SlotUpdate = std::function<Status(std::optional<SlotState>& slot, Transaction& transaction)>;

/// A slot that is held exclusively, across the cluster, until this object is destroyed.
class AcquiredSlot {
  public:
    /// `dropped` is called when drop() is.
    AcquiredSlot(const ChangeStreamHost& host, std::shared_ptr<SlotLock> lock, SlotState state,
                 std::function<void()> dropped);

    const SlotState& state() const { return state_; }
    /// Returns a reader that starts at `start` or at the confirmed position, whichever is later. It sees all commits
    /// acknowledged before this call, and must not outlive this object.
    Result<std::unique_ptr<ChangeReader>> read(Lsn start = 0);
    /// Durably releases the transactions before `position`, which is clamped to the end of the stream and to the
    /// progress of an open reader. Ignores a position below the confirmed one. Each call commits, so limit their rate.
    /// `cancel` replaces the user's token, for saving a position after the session has been cancelled.
    Status confirm(Lsn position, CancelToken* cancel = nullptr);
    /// Durably adds to the slot's named tables, and removes `dropped` ones. Does not wait for writers.
    /// REQUIRES: each of the `added` tables is locked, and is a descendant of a named one.
    Status name_tables(const std::set<Oid>& added, const std::set<Oid>& dropped);
    /// Drops the slot. No other method may be called afterwards.
    Status drop();

  private:
    friend class ChangeStream;

    /// Finishes the creation of the slot, whose row has been committed.
    Status find_consistent_point();
    Status await_unrecorded_writers();
    Status update(SessionSlot& session, const std::function<void(SlotState&)>& change);

    const ChangeStreamHost& host_;
    std::shared_ptr<SlotLock> lock_;
    SlotState state_;
    const std::function<void()> dropped_;
    std::shared_ptr<ReadProgress> progress_;
    std::unique_ptr<SessionSlot> snapshot_session_;
    std::unique_ptr<Transaction> snapshot_;  // protects the row versions at the consistent point
};

/// Manages the cluster's logical replication slots; see docs/internals/change-stream.md. Every operation commits
/// independently of the caller's transaction. The caller checks privileges. Thread-safe.
class ChangeStream {
  public:
    /// Starts the background maintenance of the slots.
    explicit ChangeStream(ChangeStreamHost host);
    ~ChangeStream();

    /// Creates and acquires a slot, after waiting for the open transactions that have written to the database. Row
    /// versions at the consistent point are kept until the first read() or the release of the slot. Fails with 42602
    /// or 42622 for an invalid name, 42710 for a duplicate, and 53400 above max_replication_slots or the
    /// creator's part of it.
    /// REQUIRES: the caller's transaction has neither written nor locked a table for writing.
    Result<std::unique_ptr<AcquiredSlot>> create_slot(const SlotDefinition& definition,
                                                      const SlotUser& user);
    /// Like create_slot(), but starts at the confirmed position of the slot `source`, and does not wait. Fails with
    /// 42704 unless that slot exists, and has all tables of the new one.
    Result<std::unique_ptr<AcquiredSlot>> copy_slot(std::string_view source,
                                                    const SlotDefinition& definition,
                                                    const SlotUser& user);
    /// Fails with 42704 if the slot does not exist, 55006 if it is in use, and 55000 if it belongs to another database.
    Result<std::unique_ptr<AcquiredSlot>> acquire_slot(std::string_view name, const SlotUser& user);
    /// Drops a slot of any database. Fails with 42704 if it does not exist, and with 55006 if it is in use, unless
    /// `waits` is true.
    Status drop_slot(std::string_view name, const SlotUser& user, bool waits = false);
    /// Drops the temporary slots of a session. Called when the session ends.
    void drop_temporary_slots(std::int32_t process_id);
    /// Returns all slots in name order, as this node has applied them.
    Result<std::vector<SlotStatus>> slots();
    /// Resets the counters of a slot. Fails with 42704 if it does not exist.
    Status reset_statistics(std::string_view name, CancelToken& cancel);
    /// Returns the end of the stream: readers on this node can get every commit at or before it.
    Timestamp resolved() const { return transactions_.visible(); }
    /// Like slots(), but contacts no other node: omits the active processes, and counts only the changes that this node
    /// stored a second ago.
    Result<std::vector<SlotStatus>> local_slots();

  private:
    using TemporaryKey = std::pair<std::int32_t, std::string>;

    /// Commits the row of a new slot, which `initialize` completes.
    Result<std::unique_ptr<AcquiredSlot>> insert(const SlotDefinition& definition,
                                                 const SlotUser& user,
                                                 const SlotUpdate& initialize);
    Result<std::unique_ptr<AcquiredSlot>> open(std::string_view name, const SlotUser& user,
                                               bool waits);
    /// Fails with 55006 if another process holds the slot and `waits` is false.
    Result<std::shared_ptr<SlotLock>> lock_slot(std::string_view name, const SlotUser& user,
                                                bool waits);
    std::unique_ptr<AcquiredSlot> hold(std::shared_ptr<SlotLock> lock, SlotState state);

    const ChangeStreamHost host_;
    TransactionManager& transactions_ = host_.transactions;
    std::mutex mutex_;
    std::map<TemporaryKey, std::shared_ptr<SlotLock>> temporary_;
    const std::unique_ptr<SlotMaintenance> maintenance_;
};

/// Returns the name of the slot of the durable job with this number.
inline std::string job_slot_name(std::uint64_t job) {
    return fmt::format("aerolith_job_{}", job);
}

/// Fails with 42602 or 42622 unless `name` is a valid name for a replication slot.
Status check_new_slot_name(std::string_view name);

}  // namespace aerolith
