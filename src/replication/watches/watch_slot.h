#pragma once

#include "replication/stream/change_stream.h"
#include "txn/transaction_manager.h"

namespace aerolith {

/// The slot that retains the recent changes of a database for the watches of all nodes. It advances with time instead of
/// with a consumer, and is read without its lock. Thread-safe.
class WatchSlot {
  public:
    WatchSlot(TransactionManager& transactions, ChangeStream& stream, const SlotUser& user)
        : transactions_(transactions),
          stream_(stream),
          user_(user),
          name_(name_of(user.database)) {}

    /// Returns the name of a database's slot.
    static std::string name_of(Oid database);
    /// Returns whether the nodes have stopped calling renew() for so long that the slot should be dropped.
    static bool is_abandoned(const SlotState& slot, std::chrono::milliseconds retention);

    /// Creates the slot if it is missing or invalidated, which waits for open transactions. Then releases the changes
    /// that are older than `retention`.
    Status renew(std::chrono::milliseconds retention);
    /// Returns the timestamp up to which this node can read.
    Timestamp end() const { return stream_.resolved(); }
    /// Returns the slot's state. Fails with 72000 unless it has all transactions after `start`.
    Result<SlotState> retaining(Timestamp start) const;
    /// Returns a reader of the transactions after `start`. Fails like retaining().
    Result<std::unique_ptr<ChangeReader>> read(Timestamp start) const;
    /// Returns the cluster's key for signing resume tokens, which is created on first use and is not part of backups.
    Result<std::string> token_key();

  private:
    Status ensure_exists();

    TransactionManager& transactions_;
    ChangeStream& stream_;
    const SlotUser user_;
    const std::string name_;
};

}  // namespace aerolith
