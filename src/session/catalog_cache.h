#pragma once

#include <atomic>
#include <map>
#include <mutex>
#include <set>

#include "catalog/catalog.h"

namespace aerolith {

/// Picture of the catalog that all sessions share while nobody changes it, and what has changed of
/// it afterwards. Thread-safe.
class CatalogCache {
  public:
    /// Null when it has to be read; `generation` then goes back with store().
    CatalogPtr find(Oid database, std::uint64_t& generation) const;
    struct Older {
        CatalogPtr catalog;  // null: there is none
        /// Of its rows that commits have changed which are visible by now, or are about to be.
        std::vector<std::string> changed;
    };
    Older older(Oid database) const;
    /// Kept only if no change came in between.
    void store(Oid database, CatalogPtr catalog, std::uint64_t generation);
    /// Brackets the commit of a transaction that changed the catalog: nothing is cached in between.
    /// `keys`: of the rows that it writes; null: any may change.
    void begin_change(const std::vector<std::string>* keys = nullptr);
    void end_change();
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
