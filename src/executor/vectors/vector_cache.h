#pragma once

#include <map>

#include "executor/vectors/cached_index.h"
#include "runtime/scheduler.h"
#include "runtime/wait.h"
#include "txn/transaction.h"

namespace aerolith {

/// The vector indexes that a node has in memory, and the background service that builds and saves their graphs. An
/// index is loaded by its first search, and may be evicted at any time. Thread-safe.
class VectorCache {
  public:
    using Check = std::function<Status()>;

    /// `directory` holds the graph files, and is created when it is needed.
    VectorCache(TransactionManager& transactions, std::string directory, Runtime& runtime);
    ~VectorCache();

    /// Searches the committed entries. Returns nullopt if the cache cannot serve the snapshot: the index does not fit
    /// in memory, another thread is loading it, or the snapshot is too old. Returns the errors of `check`.
    /// REQUIRES: this node has applied `query.at`, and stores `space.span` before and after the call.
    Result<std::optional<NearEntries>> search(const VectorSpace& space, const VectorQuery& query,
                                              const Check& check);

    /// Builds the graph of a new index, if it fits in memory. `entries` are the uncommitted entries of the transaction
    /// `creator`. If `entries` is empty, the entries have been committed. `check` may run on any of the threads.
    Status build(const VectorSpace& space, const IndexEntrySource& entries, TransactionId creator,
                 const WorkerGroup& workers, const Check& check);

    std::size_t bytes() const;
    /// Evicts the least recently used index, and keeps it from being loaded again for some seconds.
    void evict_one();

  private:
    using IndexPtr = std::shared_ptr<CachedIndex>;
    struct Slot {
        IndexPtr index;            // null after an eviction
        std::int64_t used_at = 0;  // monotonic nanoseconds
        TransactionId creator = 0;
    };

    /// Returns null if the index was evicted recently.
    IndexPtr open(const VectorSpace& space);
    /// Evicts the index if `outcome` is a lack of memory, and returns any other error.
    Status tolerate(Status outcome, const CachedIndex& index, const Check& check);
    Status synchronize(CachedIndex& index, Timestamp at, const Check& check);
    /// Returns a check for allocations that stay in the cache. It evicts idle indexes to make room.
    MemoryCheck growth_check();
    bool evict_lru(std::int64_t used_before);
    Result<bool> has_entries(const KeySpan& span, Timestamp at) const;
    std::string path_of(std::string_view start) const;

    bool step();
    Result<bool> maintain(CachedIndex& index);
    /// Removes the slots and files of indexes that have no entries on this node, such as dropped indexes.
    Status sweep();

    TransactionManager& transactions_;
    const std::string directory_;
    Clock& clock_;
    Disk& disk_;
    CancelToken stop_;
    std::int64_t swept_at_;
    mutable std::mutex mutex_;
    std::map<std::string, Slot> slots_;  // by the start of the span
    std::unique_ptr<Service> service_;
};

}  // namespace aerolith
