#include "session/catalog_cache.h"

#include <set>

#include "ddl/catalog/catalog_store.h"
#include "runtime/clock.h"

namespace aerolith {

CatalogPtr CatalogCache::find(Oid database, std::uint64_t& generation) {
    const std::lock_guard lock(mutex_);
    generation = changing_ > 0 ? 0 : generation_.load(std::memory_order_relaxed);
    const auto found = databases_.find(database);
    if (found == databases_.end() || generation == 0 ||
        found->second.ticket.generation != generation)
        return nullptr;
    found->second.requested = system_clock().monotonic_nanos();
    return found->second.catalog;
}

CatalogCache::Ticket CatalogCache::ticket() const {
    const std::lock_guard lock(mutex_);
    return {changing_ > 0 ? 0 : generation_.load(std::memory_order_relaxed), visible_};
}

CatalogCache::Older CatalogCache::older(Oid database) const {
    const std::lock_guard lock(mutex_);
    const auto found = databases_.find(database);
    if (found == databases_.end() || !found->second.catalog ||
        found->second.ticket.position < log_start_)
        return {};
    std::set<std::string> changed;
    for (std::size_t at = found->second.ticket.position - log_start_; at < log_.size(); ++at)
        if (CatalogStore::is_in_catalog(log_[at], database)) changed.insert(log_[at]);
    return {found->second.catalog, {changed.begin(), changed.end()}};
}

CatalogPtr CatalogCache::store(Oid database, CatalogPtr catalog, Ticket ticket) {
    auto stored_bytes = std::make_shared<const BytesByRole>(catalog->costs.by_owner(database));
    CatalogPtr replaced;  // freed after the mutex is released
    const std::lock_guard lock(mutex_);
    Known& known = databases_[database];
    if (known.catalog && ticket.generation != 0 && known.ticket.generation == ticket.generation)
        return known.catalog;
    if (ticket.position < std::max(cleared_, known.ticket.position)) return catalog;
    if (known.catalog && known.ticket.generation == generation()) return catalog;
    if (!known.catalog) ++counters_.catalogs, ++counters_.loads;
    replaced = std::exchange(known.catalog, catalog);
    known.ticket = ticket;
    known.requested = system_clock().monotonic_nanos();
    known.stored_bytes = std::move(stored_bytes);
    return catalog;
}

void CatalogCache::begin_change(const std::vector<std::string>* keys) {
    // A catalog that is further behind is loaded in full.
    constexpr std::size_t kMaxLogKeys = 1 << 15;
    const std::lock_guard lock(mutex_);
    ++changing_;
    generation_.fetch_add(1, std::memory_order_release);
    if (!keys) {
        cleared_ = log_start_ = log_end() + 1;
        log_.clear();
        databases_.clear();
        counters_.catalogs = 0;
        return;
    }
    for (const std::string& key : *keys) {
        const std::optional<Oid> scope = CatalogStore::scope_of_descriptor(key);
        if (!scope) continue;
        log_.push_back(key);
        databases_[*scope].changed = log_end();
        if (log_.size() > kMaxLogKeys) log_.pop_front(), ++log_start_;
    }
}

void CatalogCache::end_change() {
    const std::lock_guard lock(mutex_);
    if (--changing_ == 0) visible_ = log_end();
    generation_.fetch_add(1, std::memory_order_release);
}

std::uint64_t CatalogCache::last_change(Oid database) const {
    const std::lock_guard lock(mutex_);
    const auto found = databases_.find(database);
    // A change that is not visible yet makes the result change again when it is.
    return std::min(visible_,
                    std::max(cleared_, found == databases_.end() ? 0 : found->second.changed));
}

std::shared_ptr<const BytesByRole> CatalogCache::stored_bytes(Oid database) const {
    const std::lock_guard lock(mutex_);
    const auto found = databases_.find(database);
    if (found == databases_.end() || found->second.ticket.position < found->second.changed)
        return nullptr;
    return found->second.stored_bytes;
}

void CatalogCache::evict(std::int64_t bytes, std::chrono::nanoseconds idle) {
    // The memory of a catalog without objects.
    constexpr std::uint64_t kCatalogBytes = 16 << 10;
    const auto fits = [&] {
        return catalog_memory::resident_bytes() +
                   static_cast<std::int64_t>(counters().catalogs * kCatalogBytes) <=
               bytes;
    };
    if (fits()) return;
    const std::int64_t newest = system_clock().monotonic_nanos() - idle.count();
    std::set<std::pair<std::int64_t, Oid>> by_age;
    {
        const std::lock_guard lock(mutex_);
        // Logins and services read the roles and databases from the catalog of `postgres`.
        for (const auto& [database, known] : databases_)
            if (known.catalog.use_count() == 1 && known.requested <= newest &&
                database != kInvalidOid && database != kPostgresDatabase)
                by_age.emplace(known.requested, database);
    }
    for (const auto& [requested, database] : by_age) {
        if (fits()) return;
        CatalogPtr evicted;  // freed after the mutex is released
        const std::lock_guard lock(mutex_);
        const auto found = databases_.find(database);
        if (found == databases_.end() || !found->second.catalog ||
            found->second.requested != requested)
            continue;
        evicted = std::exchange(found->second.catalog, nullptr);
        --counters_.catalogs;
        ++counters_.evictions;
    }
}

void CatalogCache::evict_dropped(const Catalog& shared) {
    std::vector<CatalogPtr> evicted;  // freed after the mutex is released
    const std::lock_guard lock(mutex_);
    // `shared` must be current, because a database that it lacks could otherwise be new.
    const auto base = databases_.find(kInvalidOid);
    if (base == databases_.end() || base->second.catalog.get() != &shared ||
        base->second.ticket.generation != generation())
        return;
    std::erase_if(databases_, [&](const auto& entry) {
        if (entry.first == kInvalidOid || shared.databases().contains(entry.first)) return false;
        if (entry.second.catalog) --counters_.catalogs;
        evicted.push_back(entry.second.catalog);
        return true;
    });
}

CatalogCache::Counters CatalogCache::counters() const {
    const std::lock_guard lock(mutex_);
    return counters_;
}

}  // namespace aerolith
