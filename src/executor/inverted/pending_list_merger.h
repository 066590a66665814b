#pragma once

#include <map>
#include <mutex>

#include "executor/context.h"
#include "runtime/scheduler.h"
#include "txn/transaction_manager.h"

namespace aerolith {

/// Background service that manages the pending lists of inverted indexes (pending_merge.h). It enables an index's
/// pending list when this node's sessions insert many rows one by one, merges it into sorted runs periodically, and
/// disables it when the inserts subside. Thread-safe.
class PendingListMerger {
  public:
    struct Node {
        TransactionManager& transactions;
        RowIdSource& row_ids;
        TempSpace& temp;
        /// Returns the latest committed catalog of a database.
        std::function<Result<CatalogPtr>(Oid database)> catalog;
    };
    struct Index {
        Oid database, table;
        IndexId storage;
        auto operator<=>(const Index&) const = default;
    };

    /// Thresholds for merging a pending list. The list stays in use while at least `busy` postings arrive per merge
    /// round. The next round starts after `every`, or as soon as `folded` postings have arrived, because every search
    /// reads the whole list.
    struct Pace {
        std::size_t busy = 4'096, folded = 32'768;
        std::chrono::milliseconds every{1000};
    };

    PendingListMerger(Node node, Pace pace, Runtime& runtime);
    ~PendingListMerger();

    /// Reports a new row with `postings` terms, and returns true if it may go to the index's pending list. The list
    /// never holds more than `most` postings from this node, however far merging lags.
    bool admits(const Index& index, std::size_t postings, std::size_t most);
    /// Merges other changes that writers have appended to an index. Returns true if some remain.
    using ChangeMerge = Result<bool> (*)(IndexId storage, ExecContext& context);
    /// Schedules `merge` to run in a READ COMMITTED transaction of its own. It runs within Pace::every, or as soon as
    /// the `bytes` of the requests add up to kUrgentBytes. It is not repeated after an error.
    void request_merge(const Index& index, std::size_t bytes, ChangeMerge merge);
    static constexpr std::size_t kUrgentBytes = 256 * 1024;
    /// Schedules the pending lists of the database's inverted indexes to be merged and disabled. Call at startup: the
    /// node may have stopped while they were in use.
    void close_leftover_lists(Oid database, const Catalog& catalog);
    /// Returns the number of merges since startup.
    std::uint64_t folds() const { return folds_.load(std::memory_order_relaxed); }

  private:
    struct Traffic {
        std::size_t offered = 0;   // postings since the last round
        std::size_t admitted = 0;  // postings admitted and not yet merged
        bool is_open = false;
        bool is_unfinished = false;  // a round has failed
        std::int64_t last_round = 0;
    };
    std::size_t due(const Traffic& traffic) const {
        return traffic.is_open ? pace_.folded : pace_.busy;
    }
    struct Request {
        ChangeMerge merge = nullptr;
        std::size_t bytes = 0;
    };
    bool step();
    void run_requests();
    Status run_round(const Index& index, bool stays_open);
    /// Runs `work` in a new transaction. Does not call it if the index has been dropped.
    Status in_transaction(const Index& index, const std::function<Status(ExecContext&)>& work);

    const Node node_;
    const Pace pace_;
    Clock& clock_;
    std::atomic<std::uint64_t> folds_{0};
    CancelToken stop_;
    std::mutex mutex_;
    std::map<Index, Traffic> indexes_;
    std::map<Index, Request> requests_;
    std::unique_ptr<Service> service_;
};

}  // namespace aerolith
