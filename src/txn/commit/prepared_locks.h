#pragma once

#include <map>
#include <memory>
#include <mutex>

#include "txn/commit/read_spans.h"
#include "txn/commit/written_keys.h"
#include "txn/locks/lock_table.h"
#include "txn/prepared/prepared_transaction.h"

namespace aerolith {

/// How PreparedLocks::recover() restores locks on the rows of user tables. In a cluster, only a transaction that was
/// prepared before `cluster init` has them here. Commit groups do not see them, so they become EXCLUSIVE table locks.
enum class UserRowLocks : std::uint8_t { kKeep, kEscalate };

/// Holds the locks of prepared transactions in the lock table of the leader or standalone node. They belong to no
/// session, and are restored from the store after a restart or failover. Thread-safe.
class PreparedLocks {
  public:
    /// The maximum number of prepared transactions, as shown by max_prepared_transactions.
    static constexpr std::size_t kMax = 1000;

    explicit PreparedLocks(LockTable& table) : table_(table) {}
    ~PreparedLocks();
    PreparedLocks(const PreparedLocks&) = delete;

    /// Restores the locks of all stored prepared transactions.
    /// REQUIRES: all committed entries have been applied, and no lock has been acquired yet.
    Status recover(MvccStore& store, UserRowLocks user_rows = UserRowLocks::kKeep,
                   MalformedPrepared malformed = MalformedPrepared::kFail);
    /// Takes over the locks of a transaction that is being prepared. Returns 53200 if there are too many prepared
    /// transactions. REQUIRES: the transaction holds its locks until this returns.
    Status keep(const PreparedHold& prepared);
    /// Releases the locks of the transaction with this PreparedHold::key().
    void release(std::string_view key);

    bool empty();
    /// Returns whether a serializable transaction must abort because it writes a key that a prepared transaction has
    /// read. If it is being prepared itself (`prepares`), either may commit first, so it also must not have read a key
    /// that the other writes.
    bool conflicts_with_prepared(const ReadSpans& reads, const WrittenKeys& written,
                                 const PreparedHold* prepares);

  private:
    struct Kept {
        LockOwner owner{0};  ///< process id 0, as shown by pg_blocking_pids()
        ReadSpans reads;
        WrittenKeys written;
    };
    void take_up(const PreparedHold& prepared);
    void release(Kept& kept);

    LockTable& table_;
    std::mutex mutex_;
    std::map<std::string, std::unique_ptr<Kept>, std::less<>> kept_;
};

}  // namespace aerolith
