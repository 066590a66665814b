#pragma once

#include <atomic>
#include <map>
#include <mutex>
#include <set>

#include "catalog/catalog.h"

namespace aerolith {

/// Caches the committed catalog of each database for all sessions of a node. After DDL commits, it keeps the outdated
/// catalog and the keys of the changed rows, so that the catalog can be reloaded incrementally. Thread-safe.
class CatalogCache {
  public:
    /// Returns the current catalog of `database`, or nullptr if the caller must load it. Sets `generation`, which the
    /// caller passes to store() with the loaded catalog.
    CatalogPtr find(Oid database, std::uint64_t& generation) const;
    /// A cached catalog that may be out of date, and the keys needed to update it.
    struct Older {
        CatalogPtr catalog;  // nullptr if none is cached
        /// Keys of the catalog rows changed since `catalog` was loaded, by commits that are visible or about to become
        /// visible.
        std::vector<std::string> changed;
    };
    /// Returns the most recently cached catalog of `database`, even if it is out of date.
    Older older(Oid database) const;
    /// Caches `catalog`, unless a catalog change has begun or ended since find() set `generation`.
    void store(Oid database, CatalogPtr catalog, std::uint64_t generation);
    /// Must be called before a transaction that changed the catalog commits, and end_change() after it. Nothing is
    /// cached between the two calls. `keys` lists the catalog rows that the transaction writes; nullptr means that any
    /// row may change.
    void begin_change(const std::vector<std::string>* keys = nullptr);
    void end_change();
    /// Returns a counter that begin_change() and end_change() increment.
    std::uint64_t generation() const { return generation_.load(std::memory_order_acquire); }

  private:
    struct Known {
        CatalogPtr catalog;
        std::size_t commits_behind = 0;
        std::set<std::string> changed;
    };

    mutable std::mutex mutex_;
    std::atomic<std::uint64_t> generation_{1};
    int changing_ = 0;
    std::map<Oid, Known> catalogs_;
};

}  // namespace aerolith
