#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "session/deferred_checks.h"
#include "session/open_large_objects.h"
#include "txn/prepared/prepared_transaction.h"
#include "txn/sequence_source.h"
#include "txn/transaction.h"

namespace aerolith {

class Backend;

enum class TransactionState : std::uint8_t {
    kIdle,
    kImplicit,  ///< ends with the statement, the string of statements, or at Sync
    kBlock,     ///< BEGIN
    kFailed,    ///< a block that waits for ROLLBACK
};

/// The transaction of a session and its savepoints. It tells the session's other parts when it
/// begins, goes back and ends.
class SessionTransaction {
  public:
    explicit SessionTransaction(Backend& backend) : backend_(backend) {}

    TransactionState state() const { return state_; }
    bool is_open() const { return transaction_ != nullptr; }
    bool is_in_block() const {
        return state_ == TransactionState::kBlock || state_ == TransactionState::kFailed;
    }
    /// REQUIRES: is_open().
    Transaction& current() { return *transaction_; }
    /// Of those begun so far.
    std::uint64_t count() const { return count_; }

    /// Begins an implicit one unless there is one.
    Status ensure();
    Status begin_block();
    /// As SET TRANSACTION, unchecked. See SessionSettings::show_transaction().
    Status set_options(const TransactionOptions& options, std::optional<bool> uncommitted = {});
    /// It has ended afterwards, whatever this returns.
    Status commit();
    /// The same for PREPARE TRANSACTION.
    Status prepare(std::string_view id) noexcept;
    void rollback() noexcept;
    /// After a failed statement.
    void abort_statement() noexcept;
    /// See StatementContext: next_transaction(), restart_transaction(), try_out().
    Status next();
    Status restart();
    Status try_out(const std::function<Status()>& work);
    /// What `work` does to the catalog is undone, unless it succeeds and the caller `keeps` it.
    Status attempt(const std::function<Status()>& work, bool keeps);

    /// Begins a statement as Transaction::begin_statement() does. A statement of a function is part of
    /// a request that the client has not had an answer to. So in a cluster it need not ask the leader
    /// if another statement of the request has just done so: it sees all that this node has applied.
    Result<Snapshot> begin_statement(std::optional<Timestamp> newest, bool is_nested);
    void begin_request() { leader_asked_at_.reset(); }

    /// Gives its position, from 0. Those of functions have no name.
    std::size_t add_savepoint(std::string_view name);
    /// The last one of that name; 3B001: there is none.
    Result<std::size_t> find_savepoint(std::string_view name) const;
    /// Undoes all that came after it; it stays itself. A failed block lives again.
    Status roll_back_to(std::size_t position);
    /// It and those after it.
    void release(std::size_t position);
    std::size_t savepoint_depth() const { return savepoints_.size(); }

    /// Records that `role` chose the moment with AS OF SYSTEM TIME. Until the transaction ends, every
    /// read at that moment is checked as that role, too.
    void note_history_reader(Timestamp moment, Oid role) {
        history_readers_.emplace(moment.value, role);
    }
    std::vector<Oid> history_readers(Timestamp snapshot) const;
    /// For reads without a plan. Fails with 42501 if a role other than a superuser chose the current
    /// snapshot. `action` completes "permission denied to ...".
    Status check_not_in_past(std::string_view action) const;
    /// Lets other sessions import the snapshot of that name until the transaction ends.
    void note_export(std::string snapshot);

    OpenLargeObjects& large_objects() { return large_objects_; }
    void forget_on_commit(SequenceId sequence) { forgotten_sequences_.push_back(sequence); }
    /// Where in a cluster's log the last transaction that wrote is; 0: nowhere, or unknown.
    std::uint64_t last_log_index() const { return last_log_index_; }

    /// A query has run, or a definition: it is too late for another isolation level.
    bool has_queried = false;
    /// The keys of the catalog that a statement of several transactions has committed so far.
    std::vector<std::string> committed_steps;

  private:
    struct NamedSavepoint {
        std::string name;
        SavepointId id;
        std::size_t settings_depth;
        std::size_t notifications;
        std::size_t forgotten_sequences;
        std::uint64_t last_portal;  // that was there before
        DeferredChecks::Mark deferred;
    };

    Status ready_to_commit();
    /// From here on there is no way back.
    Status commit_written() noexcept;
    void finish(bool committed) noexcept;

    Backend& backend_;
    TransactionState state_ = TransactionState::kIdle;
    std::optional<std::pair<std::uint64_t, std::int64_t>>
        leader_asked_at_;  // count() and monotonic time
    std::unique_ptr<Transaction> transaction_;
    std::uint64_t count_ = 0;
    SavepointId base_savepoint_ = 0;
    std::vector<NamedSavepoint> savepoints_;
    std::vector<SequenceId> forgotten_sequences_;
    OpenLargeObjects large_objects_;
    std::uint64_t last_log_index_ = 0;
    std::set<std::pair<std::uint64_t, Oid>> history_readers_;
    bool has_exported_ = false;
};

}  // namespace aerolith
