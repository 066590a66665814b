#include "session/catalog_cache.h"

#include "ddl/catalog/catalog_store.h"

namespace aerolith {

CatalogPtr CatalogCache::find(Oid database, std::uint64_t& generation) const {
    std::lock_guard lock(mutex_);
    // A catalog read while DDL commits must not be cached. Generation 0 never matches in store().
    generation = changing_ > 0 ? 0 : generation_.load(std::memory_order_relaxed);
    const auto found = catalogs_.find(database);
    if (found == catalogs_.end() || found->second.commits_behind > 0) return nullptr;
    return found->second.catalog;
}

CatalogCache::Older CatalogCache::older(Oid database) const {
    std::lock_guard lock(mutex_);
    const auto found = catalogs_.find(database);
    if (found == catalogs_.end()) return {};
    const Known& known = found->second;
    return {known.catalog, {known.changed.begin(), known.changed.end()}};
}

void CatalogCache::store(Oid database, CatalogPtr catalog, std::uint64_t generation) {
    std::lock_guard lock(mutex_);
    if (changing_ == 0 && generation == generation_.load(std::memory_order_relaxed))
        catalogs_[database] = {std::move(catalog), 0, {}};
}

void CatalogCache::begin_change(const std::vector<std::string>* keys) {
    // Evict after this many commits, so that catalogs of unused or dropped databases do not stay.
    constexpr std::size_t kMaxBehind = 1000;
    std::lock_guard lock(mutex_);
    ++changing_;
    generation_.fetch_add(1, std::memory_order_release);
    std::erase_if(catalogs_, [&](const auto& entry) {
        return !keys || entry.second.commits_behind == kMaxBehind;
    });
    for (auto& [database, known] : catalogs_) {
        ++known.commits_behind;
        for (const std::string& key : *keys)
            if (CatalogStore::is_in_catalog(key, database)) known.changed.insert(key);
    }
}

void CatalogCache::end_change() {
    std::lock_guard lock(mutex_);
    --changing_;
    generation_.fetch_add(1, std::memory_order_release);
}

}  // namespace aerolith
