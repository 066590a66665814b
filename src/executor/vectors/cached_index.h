#pragma once

#include <condition_variable>

#include "executor/vectors/merge_policy.h"
#include "storage/mvcc/write_feed.h"

namespace aerolith {

class TransactionManager;

/// The nodes of one key range of a vector index. Once *synchronized* with the store, the segments follow its commits,
/// and have exactly the entries of every snapshot from then on. Thread-safe.
class CachedIndex {
  public:
    /// The limits of a long operation.
    struct Limits {
        MemoryCheck fits;
        std::function<Status()> check;  ///< called often; an error ends the operation
    };

    CachedIndex(VectorSpace space, TransactionManager& transactions)
        : space_(std::move(space)), transactions_(transactions) {}

    const VectorSpace& space() const { return space_; }
    std::size_t bytes() const { return bytes_.load(std::memory_order_relaxed); }
    /// Returns whether enough nodes lack a graph to build one.
    bool needs_graph() const { return unlinked_.load(std::memory_order_relaxed) >= kMinGraphNodes; }

    enum class State : std::uint8_t { kCurrent, kStale, kSynchronizing };
    /// Applies the commits since the last call. The index becomes stale if the feed has lost any.
    State catch_up();
    /// Returns the segments, or nullopt if they may lack entries of the snapshot. REQUIRES: catch_up() was called after
    /// `at` became visible.
    std::optional<VectorSegments> segments_at(Timestamp at);

    /// Makes a stale index current by comparing its nodes with all entries in the store. If the index is empty, starts
    /// from the result of `saved`. Tries to cover the snapshot `at`. Does nothing if another thread is synchronizing.
    /// Fails with 53200 if the nodes do not fit.
    Status synchronize(Timestamp at, const std::function<VectorSegments()>& saved,
                       const Limits& limits);
    /// Adds entries that are not committed yet. The index stays stale. Fails like synchronize().
    /// REQUIRES: no other thread uses the index.
    Status preload(const IndexEntrySource& entries, const Limits& limits);

    /// Runs one merge. Returns false if none is due or another thread is running one.
    Result<bool> merge(const WorkerGroup& workers, const Limits& limits);
    /// Returns the segments if their graphs have changed enough since the last call to be saved, and otherwise none.
    VectorSegments take_unsaved();

  private:
    /// Makes the live nodes equal to `entries`, which are the entries at `at`.
    Status reconcile(VectorSegments& segments, const IndexEntrySource& entries, Timestamp at,
                     const Limits& limits) const;
    Status read_entries(Timestamp at, const IndexEntryVisitor& visit) const;
    // These require mutex_.
    Status apply(const std::vector<WriteFeed::Write>& writes);
    void merge_small_segments();
    void measure();

    const VectorSpace space_;
    TransactionManager& transactions_;
    std::atomic<std::size_t> bytes_{0}, unlinked_{0};

    std::mutex mutex_;
    std::condition_variable synchronized_;
    VectorSegments segments_;
    VectorSegments merging_;                         // the sources of the running merge
    std::unique_ptr<WriteFeed::Subscription> feed_;  // null unless the index is current
    bool is_synchronizing_ = false;
    std::uint64_t replacements_ = 0;  // MvccStore::replacements() when the feed began
    Timestamp valid_from_;
    std::size_t unsaved_nodes_ = 0;
};

}  // namespace aerolith
