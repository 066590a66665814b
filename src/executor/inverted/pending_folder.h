#pragma once

#include <map>
#include <mutex>

#include "executor/context.h"
#include "runtime/scheduler.h"
#include "txn/transaction_manager.h"

namespace aerolith {

/// Opens the pending lists of the indexes to which this node's sessions add many rows one by one,
/// folds them, and closes them when that ends (pending_fold.h). Thread-safe.
class PendingFolder {
  public:
    struct Node {
        TransactionManager& transactions;
        RowIdSource& row_ids;
        TempSpace& temp;
        /// As it is committed now.
        std::function<Result<CatalogPtr>(Oid database)> catalog;
    };
    struct Index {
        Oid database, table;
        IndexId storage;
        auto operator<=>(const Index&) const = default;
    };

    /// A list stays open while `busy` postings come from round to round. The next is due after
    /// `every`, or as soon as `folded` have come: each search reads all of the list.
    struct Pace {
        std::size_t busy = 4'096, folded = 32'768;
        std::chrono::milliseconds every{1000};
    };

    PendingFolder(Node node, Pace pace, Runtime& runtime);
    ~PendingFolder();

    /// A session has a new row with so many terms. Whether the pending list may take it, if it is
    /// open: it has no more than `most` of this node's postings, however far behind folds are.
    bool admits(const Index& index, std::size_t postings, std::size_t most);
    /// At the start: the node may have ended while lists of the database were open.
    void close_left_lists(Oid database, const Catalog& catalog);
    /// Since the start.
    std::uint64_t folds() const { return folds_.load(std::memory_order_relaxed); }

  private:
    struct Traffic {
        std::size_t offered = 0;   // postings since the last round
        std::size_t admitted = 0;  // and not yet folded
        bool is_open = false;
        bool is_unfinished = false;  // a round has failed
        std::int64_t last_round = 0;
    };
    std::size_t due(const Traffic& traffic) const {
        return traffic.is_open ? pace_.folded : pace_.busy;
    }
    bool step();
    Status run_round(const Index& index, bool stays_open);
    /// `work` is not called when the index is gone.
    Status in_transaction(const Index& index, const std::function<Status(ExecContext&)>& work);

    const Node node_;
    const Pace pace_;
    Clock& clock_;
    std::atomic<std::uint64_t> folds_{0};
    CancelToken stop_;
    std::mutex mutex_;
    std::map<Index, Traffic> indexes_;
    std::unique_ptr<Service> service_;
};

}  // namespace aerolith
