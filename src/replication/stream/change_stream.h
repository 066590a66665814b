#pragma once

#include "replication/stream/change_reader.h"
#include "runtime/wait.h"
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

    /// Returns whether the server itself consumes the slot. It then includes unlogged tables, and does not count
    /// towards max_replication_slots.
    bool is_internal() const { return plugin == "aerolith"; }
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

/// A slot that is held exclusively, across the cluster, until this object is destroyed.
class AcquiredSlot {
  public:
    virtual ~AcquiredSlot() = default;

    virtual const SlotState& state() const = 0;
    /// Returns a reader that starts at `start` or at the confirmed position, whichever is later. It sees all commits
    /// acknowledged before this call, and must not outlive this object.
    virtual Result<std::unique_ptr<ChangeReader>> read(Lsn start = 0) = 0;
    /// Durably releases the transactions before `position`, which is clamped to the end of the stream and to the
    /// progress of an open reader. Ignores a position below the confirmed one. Each call commits, so limit their rate.
    /// `cancel` replaces the user's token, for saving a position after the session has been cancelled.
    virtual Status confirm(Lsn position, CancelToken* cancel = nullptr) = 0;
    /// Drops the slot. No other method may be called afterwards.
    virtual Status drop() = 0;
};

/// Manages the cluster's logical replication slots; see docs/internals/change-stream.md. Every operation commits
/// independently of the caller's transaction. The caller checks privileges. Thread-safe.
class ChangeStream {
  public:
    virtual ~ChangeStream() = default;

    /// Creates and acquires a slot, after waiting for the open transactions that have written to the database. Row
    /// versions at the consistent point are kept until the first read() or the release of the slot. Fails with 42602
    /// or 42622 for an invalid name, 42710 for a duplicate, and 53400 above max_replication_slots.
    /// REQUIRES: the caller's transaction has neither written nor locked a table for writing.
    virtual Result<std::unique_ptr<AcquiredSlot>> create_slot(const SlotDefinition& definition,
                                                              const SlotUser& user) = 0;
    /// Like create_slot(), but starts at the confirmed position of the slot `source`, and does not wait. Fails with
    /// 42704 unless that slot exists, and has all tables of the new one.
    virtual Result<std::unique_ptr<AcquiredSlot>> copy_slot(std::string_view source,
                                                            const SlotDefinition& definition,
                                                            const SlotUser& user) = 0;
    /// Fails with 42704 if the slot does not exist, 55006 if it is in use, and 55000 if it belongs to another database.
    virtual Result<std::unique_ptr<AcquiredSlot>> acquire_slot(std::string_view name,
                                                               const SlotUser& user) = 0;
    /// Drops a slot of any database. Fails with 42704 if it does not exist, and with 55006 if it is in use, unless
    /// `waits` is true.
    virtual Status drop_slot(std::string_view name, const SlotUser& user, bool waits = false) = 0;
    /// Drops the temporary slots of a session. Called when the session ends.
    virtual void drop_temporary_slots(std::int32_t process_id) = 0;
    /// Returns all slots in name order, as this node has applied them.
    virtual Result<std::vector<SlotStatus>> slots() = 0;
    /// Resets the counters of a slot. Fails with 42704 if it does not exist.
    virtual Status reset_statistics(std::string_view name, CancelToken& cancel) = 0;
    /// Returns the end of the stream: readers on this node can get every commit at or before it.
    virtual Timestamp resolved() const = 0;
    /// Like slots(), but contacts no other node: omits the active processes, and counts only the changes that this node
    /// stored a second ago.
    virtual Result<std::vector<SlotStatus>> local_slots() = 0;
};

}  // namespace aerolith
