#pragma once

#include <deque>
#include <mutex>

#include "replication/stream/change_stream.h"
#include "txn/transaction_manager.h"

namespace aerolith {

/// Tracks the size of the changes in the local store, by commit timestamp. Rebuilt after a restart. Thread-safe.
class ChangeBacklog {
  public:
    explicit ChangeBacklog(TransactionManager& transactions) : transactions_(transactions) {}

    /// Counts the transactions that committed since the previous call.
    Status refresh(CancelToken& cancel);
    /// Returns the status of a slot as of the last refresh(), without its active process.
    Result<SlotStatus> measure(SlotState slot);
    /// Stops tracking the changes that are at or before `horizon`, and returns their size.
    std::int64_t discard(Timestamp horizon);

  private:
    /// Consecutive transactions, few enough to be scanned for each measurement.
    struct Range {
        Timestamp last;
        std::int64_t bytes = 0;
    };

    TransactionManager& transactions_;
    std::mutex mutex_;
    Timestamp counted_;
    std::deque<Range> ranges_;
};

}  // namespace aerolith
