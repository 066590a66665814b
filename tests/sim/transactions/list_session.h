#pragma once

#include "cluster/history/history.h"
#include "sim/transactions/transaction_node.h"

namespace aerolith::sim {

/// The state that all sessions of a simulation share. The history's timestamps are the order of events.
struct ListWorld {
    static constexpr history::Key kKeys = 6;
    static constexpr std::uint32_t kTable = 20'000;
    /// Returns the storage key of a list. `generation` is the number of times that the table has been
    /// rewritten.
    static std::string key_of(history::Key key, std::uint32_t generation = 0);
    std::string descriptor_key() const;

    /// The result of restoring a backup and the commit archive.
    struct Archive {
        Timestamp reach;             ///< zero until a backup is taken
        history::Instant begun = 0;  ///< before `reach` was requested
        std::map<std::string, std::string> rows;
    };
    Archive archive;
    std::map<history::Key, history::List> restored_lists() const;
    bool collects_garbage = true;  ///< if false, the archive must have no gap

    history::History history;
    history::Instant now() { return ++ticks; }
    history::Value new_value() { return ++last_value; }
    std::size_t acknowledged = 0;
    std::set<RaftNode> writers;  ///< the nodes whose sessions have committed an append
    std::map<std::string, int> errors;
    bool splits = false;                  ///< shards are split and merged
    std::uint64_t max_pause_millis = 40;  ///< between the transactions of a session
    bool quiet = false;                   ///< sessions exit after their current transaction
    /// Sessions also lock and rewrite the table, prepare transactions, use sequences and read the past.
    bool uses_all_requests = false;
    /// Sessions also scan, write system keys, and guard some lists with other keys' locks.
    bool has_commit_groups = false;
    /// Sessions also insert children of a parent row, and change that row.
    bool has_foreign_key = false;
    bool has_liar = false;
    /// Sessions also run point statements, and change the catalog without a table lock.
    bool uses_point_statements = false;
    bool is_serializable = false;  ///< sessions use no lower isolation level
    bool holds_locks = false;      ///< sessions lock one list each, some for a long time
    /// Sessions also run long read-only transactions, and check for conflicts after some statements.
    bool stresses_ssi = false;
    std::vector<std::pair<std::string, std::string>> inserted;  ///< acknowledged keys and rows
    Timestamp newest_grant;  ///< the last catalog change that any session has committed or seen
    std::set<std::string> being_prepared;  ///< ids; sessions roll back all others
    std::string failure;                   ///< an anomaly that the history does not show

  private:
    history::Instant ticks = 0;
    history::Value last_value = 0;
};

/// A client on one node that reads and appends to lists as SQL statements do, at all isolation levels.
class ListSession {
  public:
    ListSession(TransactionNode& node, ListWorld& world, Random& random)
        : node_(node), world_(world), random_(random) {}

    /// Runs transactions until the node stops or ListWorld::quiet is set. Call it on one of the node's
    /// fibers.
    void run();
    /// Returns all lists as read on the node, and checks the foreign key. Call it on a fiber.
    Result<std::map<history::Key, history::List>> read_all();
    /// Extends ListWorld::archive once, and then while the node leads the system group and other sessions run. Adds the
    /// restored state after each commit to the history, as a snapshot read. Call it on one fiber at a time.
    Status archive();

  private:
    void change_shards();
    void transact();
    /// Reports a failure if the session cannot lock a row of its own after the faults have ended.
    void check_recovered();
    Status work(Transaction& transaction, history::Transaction& record);
    /// Like work(), with the reads and pauses that make pivots and read-only anomalies likely.
    Status work_for_ssi(Transaction& transaction, history::Transaction& record);
    Status read(Transaction& transaction, history::Transaction& record, history::Key key);
    Status append(Transaction& transaction, history::Transaction& record, history::Key key);
    /// Reads one of two lists and appends to the other, and then waits to commit at the same time as other sessions.
    Status attempt_write_skew(Transaction& transaction, history::Transaction& record);
    void pause();
    /// Returns the statement's snapshot and the key of the list in it. A write to a frozen table fails.
    Result<std::pair<Snapshot, std::string>> begin_statement(Transaction& transaction,
                                                             history::Key key, bool writes);
    history::Outcome outcome_of(const Status& commit) const;
    Result<std::map<history::Key, history::List>> read_lists(Transaction& transaction,
                                                             const Snapshot& snapshot);

    // list_session_archive.cpp
    /// The rows that each commit has written, by key.
    using ArchivedCommits = std::map<Timestamp, std::map<std::string, std::string>>;
    Status archive_windows();
    Result<ArchivedCommits> read_backup(Transaction& transaction, const Snapshot& snapshot);
    Result<ArchivedCommits> read_window(Timestamp to);
    void record_restore(history::Instant begun, history::Instant ended);

    // list_session_parents.cpp
    struct Family {
        std::string parent;  ///< empty if there is none
        std::map<std::string, std::string> children;
    };
    /// Reports a failure if a child does not match the parent.
    Result<Family> read_family(Transaction& transaction, const Snapshot& snapshot);
    Status add_child(Transaction& transaction, RowLockMode mode);
    Status change_parent(Transaction& transaction, RowLockMode mode);
    Status use_foreign_key();

    // list_session_points.cpp
    /// Like begin_statement(), for a point statement. Returns nullopt if the node's leases do not permit one.
    Result<std::optional<std::pair<Snapshot, std::string>>> begin_point_statement(
        Transaction& transaction, history::Key key, bool writes);
    /// Reads a list at a provisional snapshot. Returns nullopt if the statement needs one from the oracle.
    Result<std::optional<history::List>> read_provisionally(Transaction& transaction,
                                                            history::Key key);
    /// Reads the list at `where` by its key or with a scan.
    Result<history::List> read_list(Transaction& transaction, const Snapshot& snapshot,
                                    history::Key key, const std::string& where);
    /// Returns the key of the list, or nullopt if the node's leases do not permit a statement without the oracle.
    Result<std::optional<std::string>> hold_table_locally(Transaction& transaction,
                                                          history::Key key);
    /// As GRANT does: changes the catalog without a table lock.
    Status grant();
    /// Returns the timestamp of the last grant() that this node has applied, and records it in the ListWorld.
    Result<Timestamp> observe_grant();

    // list_session_requests.cpp
    /// The table's descriptor.
    struct TableState {
        std::uint32_t generation = 0;
        bool is_frozen = false;  ///< appends fail until the table has been rewritten
    };
    Result<TableState> table_state(Transaction& transaction, const Snapshot& snapshot);
    Status set_table_state(Transaction& transaction, TableState state);
    Status copy_table(Transaction& transaction, const Snapshot& snapshot, TableState state);
    void sleep_up_to(std::uint64_t millis);
    void use_other_requests();
    Status rewrite_table();
    Status freeze_table();
    Status rewrite_frozen_table();
    Status insert_numbered();
    Status read_past_twice();
    /// Checks that no commit appears in a current snapshot after it has been read.
    Status scan_twice();
    void ask_unchecked();
    /// Leaves `outcome` as it is unless COMMIT PREPARED was attempted.
    Status commit_in_two_phases(Transaction& transaction, history::Outcome& outcome);
    /// Returns false if there is no such transaction.
    Result<bool> end_prepared(const std::string& id, bool commits);
    Status end_orphans();

    TransactionNode& node_;
    ListWorld& world_;
    Random& random_;
    std::unique_ptr<SessionSlot> slot_;
};

}  // namespace aerolith::sim
