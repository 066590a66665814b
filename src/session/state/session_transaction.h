#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "session/deferred_checks.h"
#include "txn/prepared/prepared_transaction.h"
#include "txn/sequences/sequence_source.h"
#include "txn/transaction.h"

namespace aerolith {

class Portals;
class SessionConstraints;
class SessionContext;
class SessionFeatures;
class SessionNotifications;
class SessionStatistics;

enum class TransactionState : std::uint8_t {
    kIdle,
    kImplicit,  ///< ends with the statement or query string, or at Sync
    kBlock,     ///< started by BEGIN
    kFailed,    ///< an aborted block that waits for ROLLBACK
};

/// Manages a session's transaction and savepoints. Notifies the session's other components when the transaction begins,
/// rolls back to a savepoint, or ends.
class SessionTransaction {
  public:
    SessionTransaction(SessionContext& session, Portals& portals, SessionStatistics& statistics,
                       SessionNotifications& notifications, SessionFeatures& features,
                       SessionConstraints& constraints)
        : session_(session),
          portals_(portals),
          statistics_(statistics),
          notifications_(notifications),
          features_(features),
          constraints_(constraints) {}

    TransactionState state() const { return state_; }
    bool is_open() const { return transaction_ != nullptr; }
    bool is_in_block() const {
        return state_ == TransactionState::kBlock || state_ == TransactionState::kFailed;
    }
    /// Fails with 25P02 if the transaction block is aborted.
    Status check_not_failed() const;
    /// REQUIRES: is_open().
    Transaction& current() { return *transaction_; }
    /// Returns the number of transactions that this session has begun.
    std::uint64_t count() const { return count_; }
    /// Returns the result of pg_current_xact_id(), which is allocated at the first call. Applications store and sort
    /// these IDs, so they increase across nodes and restarts, unlike Transaction::transaction_id(). REQUIRES: is_open().
    Result<std::int64_t> durable_id();

    /// Begins an implicit transaction unless a transaction is open.
    Status ensure();
    Status begin_block();
    /// Applies `options` like SET TRANSACTION, without that statement's checks. `uncommitted` is true if READ
    /// UNCOMMITTED was requested; nullopt keeps the previous choice.
    Status set_options(const TransactionOptions& options, std::optional<bool> uncommitted = {});
    /// Commits the transaction. It has ended afterwards, even if the commit fails.
    Status commit();
    /// Executes PREPARE TRANSACTION. The session has no transaction afterwards, even on failure.
    Status prepare(std::string_view id);
    void rollback() noexcept;
    /// Handles a failed statement: rolls back an implicit transaction, or marks a block as failed.
    void abort_statement() noexcept;
    /// Implements StatementContext::next_transaction(): commits and continues in a new transaction.
    Status next();
    /// Implements StatementContext::restart_transaction(): rolls back and continues in a new transaction.
    Status restart();
    /// Begins the next transaction of a background job, like restart(). Its deferrable constraints and triggers are
    /// immediate, because at commit they would run outside the job's restrictions, and as the session's role.
    Status restart_in_job();
    /// Executes COMMIT or ROLLBACK inside a procedure and begins the next transaction. Fails with 2D000 inside a
    /// transaction block or a subtransaction.
    Status end_in_procedure(bool commits, bool chain);
    /// Implements StatementContext::dry_run(): runs `work` and then undoes it.
    Status dry_run(const std::function<Status()>& work);
    /// Runs `work` in a savepoint. Undoes its catalog changes unless it succeeds and `keeps` is true.
    Status attempt(const std::function<Status()>& work, bool keeps);

    /// Begins a statement and returns its snapshot; for `newest`, see Transaction::begin_statement(). In a cluster, a
    /// statement inside a function (`is_nested`) skips the round trip to the leader if another statement of the same
    /// client request has just made one, and sees everything that this node has applied. This is safe because the
    /// client has not received a response in between.
    Result<Snapshot> begin_statement(std::optional<Timestamp> newest, bool is_nested);
    void begin_request() { shared_snapshot_.reset(); }

    /// Creates a savepoint and returns its position, from 0. Savepoints of functions have an empty name.
    std::size_t add_savepoint(std::string_view name);
    /// Returns the position of the newest savepoint named `name`. Fails with 3B001 if there is none.
    Result<std::size_t> find_savepoint(std::string_view name) const;
    /// Undoes everything after the savepoint, which itself remains. A failed block becomes usable again.
    Status roll_back_to(std::size_t position);
    /// Releases the savepoint and all later ones.
    void release(std::size_t position);
    std::size_t savepoint_depth() const { return savepoints_.size(); }

    /// Records that `role` chose the timestamp `moment` with AS OF SYSTEM TIME. Until the transaction ends, every read
    /// at that timestamp is also checked against that role's privileges.
    void note_history_reader(Timestamp moment, Oid role) {
        history_readers_.emplace(moment.value, role);
    }
    std::vector<Oid> history_readers(Timestamp snapshot) const;
    /// Protects reads that bypass a query plan and its privilege checks. Fails with 42501 if a role other than a
    /// superuser chose the current snapshot with AS OF SYSTEM TIME. `action` completes the message "permission denied
    /// to ...".
    Status check_not_in_past(std::string_view action) const;
    /// Lets other sessions import the exported snapshot named `snapshot` until the transaction ends.
    void note_export(std::string snapshot);

    SessionConstraints& constraints() { return constraints_; }
    void discard_on_commit(SequenceId sequence) { forgotten_sequences_.push_back(sequence); }
    /// Returns the Raft log index of the session's last committed write transaction, or 0 if there is none or it is
    /// unknown.
    std::uint64_t last_log_index() const { return last_log_index_; }

    /// True once a query or DDL statement has run. The isolation level can then no longer change.
    bool has_queried = false;
    /// Keys of the catalog rows committed so far by a DDL statement that spans several transactions, for event
    /// triggers.
    std::vector<std::string> committed_steps;

  private:
    struct NamedSavepoint {
        std::string name;
        SavepointId id;
        std::size_t settings_depth;
        std::size_t notifications;
        std::size_t forgotten_sequences;
        std::uint64_t last_portal;  // Portals::last_number() at the savepoint
        DeferredChecks::Mark deferred;
    };

    Status ready_to_commit();
    Status ready_to_prepare(std::string_view id);
    Status prepare_written(std::string_view id) noexcept;
    /// Performs the commit itself, which cannot be undone.
    Status commit_written() noexcept;
    void finish(bool committed) noexcept;
    void release_durable_id(bool committed);

    SessionContext& session_;
    Portals& portals_;
    SessionStatistics& statistics_;
    SessionNotifications& notifications_;
    SessionFeatures& features_;
    SessionConstraints& constraints_;
    TransactionState state_ = TransactionState::kIdle;
    bool has_exported_ = false;
    /// The count(), and the monotonic time until which nested statements may rely on the last round trip to the leader.
    std::optional<std::pair<std::uint64_t, std::int64_t>> shared_snapshot_;
    std::unique_ptr<Transaction> transaction_;
    std::uint64_t count_ = 0;
    SavepointId base_savepoint_ = 0;
    std::vector<NamedSavepoint> savepoints_;
    std::vector<SequenceId> forgotten_sequences_;
    std::uint64_t last_log_index_ = 0;
    std::set<std::pair<std::uint64_t, Oid>> history_readers_;
    std::int64_t durable_id_ = 0;
};

}  // namespace aerolith
