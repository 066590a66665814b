#pragma once

#include <atomic>
#include <mutex>
#include <span>
#include <string>

#include "cluster/replica/stored_replica.h"
#include "storage/log/log_store.h"
#include "storage/mvcc/mvcc_store.h"
#include "txn/cleanup/flush_schedule.h"
#include "txn/transaction_manager.h"

namespace aerolith {

/// Background maintenance of a node: flushes the store to bound log replay after a crash, recycles the log, advances
/// the garbage collection horizon and removes dropped indexes.
class Maintenance {
  public:
    /// Returns, for each Raft group, the index up to which its log can be dropped. `appended` is the number of bytes
    /// appended to the node's log since startup.
    using Droppable =
        std::function<Result<std::map<std::uint64_t, std::uint64_t>>(std::uint64_t appended)>;

    Maintenance(MvccStore& store, LogStore& log, StoredReplica& replica, Droppable droppable,
                TransactionManager& transactions, FlushSchedule::Limits limits)
        : store_(store),
          log_(log),
          replica_(replica),
          droppable_(std::move(droppable)),
          transactions_(transactions),
          schedule_(limits) {}

    /// Runs all maintenance that is due. Failures are ignored and retried by the next call, because correctness does
    /// not depend on this work.
    void run();
    /// Flushes the store and drops the log segments that are no longer needed.
    Status checkpoint();
    /// Removes row versions that no snapshot needs. For the parameters, see NodeStorage::vacuum().
    Status vacuum(bool keep_history, std::span<const std::string> prefixes,
                  std::atomic<bool>* cancelled, bool is_full);

  private:
    Status flush_if_due();
    Status recycle_log();
    Status remove_dropped_indexes();
    Status erase_retention(std::uint32_t index);

    MvccStore& store_;
    LogStore& log_;
    StoredReplica& replica_;
    Droppable droppable_;
    TransactionManager& transactions_;
    std::mutex flush_mutex_;
    FlushSchedule schedule_;
};

}  // namespace aerolith
