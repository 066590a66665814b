#pragma once

#include <atomic>
#include <deque>
#include <map>
#include <mutex>

#include "catalog/catalog.h"
#include "catalog/catalog_memory.h"

namespace aerolith {

/// Caches the committed catalogs of the databases that a node's sessions use, and evicts the least recently used. A log
/// of the catalog rows that DDL has changed lets an outdated catalog be reloaded incrementally. Thread-safe.
class CatalogCache {
  public:
    /// Returns the current catalog of `database`, or nullptr if the caller must load it. Sets `generation` to
    /// generation(), or to 0 while DDL commits.
    CatalogPtr find(Oid database, std::uint64_t& generation);

    /// The state of the cache before a catalog is loaded.
    struct Ticket {
        std::uint64_t generation = 0;  ///< as set by find()
        std::uint64_t position = 0;    ///< in the log; all earlier changes are visible
    };
    Ticket ticket() const;
    /// A cached catalog that may be out of date, and the keys needed to update it.
    struct Older {
        CatalogPtr catalog;  // nullptr if none is cached
        /// Keys of the catalog rows changed since `catalog` was loaded, by commits that are visible or about to become
        /// visible.
        std::vector<std::string> changed;
    };
    /// Returns the most recently cached catalog of `database`, even if it is out of date.
    Older older(Oid database) const;
    /// Caches `catalog`, which was read after `ticket` was taken. Returns the catalog that the caller should use, which
    /// is another one if a concurrent load has already cached the same.
    CatalogPtr store(Oid database, CatalogPtr catalog, Ticket ticket);

    /// Must be called before a transaction that changed the catalog commits, and end_change() after it. `keys` lists the
    /// catalog rows that the transaction writes; nullptr means that any row may change.
    void begin_change(const std::vector<std::string>* keys = nullptr);
    void end_change();
    /// Returns a counter that begin_change() and end_change() increment.
    std::uint64_t generation() const { return generation_.load(std::memory_order_acquire); }
    /// Returns a number, never 0, that changes when an object in `database` changes. A service that examines all
    /// databases calls this before it loads a catalog, and need not load it again until the number differs.
    std::uint64_t last_change(Oid database) const;

    /// Returns the memory that the committed objects of `database` need, by owner, even if its catalog has been evicted.
    /// kInvalidOid stands for the shared objects. Returns nullptr if the catalog must be loaded to know it.
    std::shared_ptr<const BytesByRole> stored_bytes(Oid database) const;

    /// Evicts catalogs that nothing uses and that were last requested `idle` ago or earlier, until all catalogs of the
    /// process take at most `bytes`.
    void evict(std::int64_t bytes, std::chrono::nanoseconds idle);
    /// Evicts all that is known about the databases that `shared` lacks.
    void evict_dropped(const Catalog& shared);

    struct Counters {
        std::uint64_t catalogs = 0, loads = 0, evictions = 0;
    };
    /// Returns the number of cached catalogs, and of full loads and evictions since the node started.
    Counters counters() const;

  private:
    struct Known {
        CatalogPtr catalog;          // nullptr if it is evicted
        Ticket ticket;               // of `catalog` and `stored_bytes`
        std::uint64_t changed = 0;   // the log position after the newest change
        std::int64_t requested = 0;  // monotonic nanoseconds
        std::shared_ptr<const BytesByRole> stored_bytes;
    };
    std::uint64_t log_end() const { return log_start_ + log_.size(); }

    mutable std::mutex mutex_;
    std::atomic<std::uint64_t> generation_{1};
    int changing_ = 0;
    std::map<Oid, Known> databases_;
    std::deque<std::string> log_;
    // Positions in the log: of its first key, after the last visible change, and after the last change of unknown rows.
    std::uint64_t log_start_ = 1, visible_ = 1, cleared_ = 1;
    Counters counters_;
};

}  // namespace aerolith
