#include "txn/gateway/locked_row_cache.h"

namespace aerolith {

void LockedRowCache::add(std::string_view key, Version version, Timestamp valid_through) {
    const auto known = by_key_.find(key);
    Entry& entry =
        known == by_key_.end() ? entries_.emplace_back(Entry{std::string(key)}) : *known->second;
    if (known == by_key_.end())
        by_key_.emplace(entry.key, &entry);
    else
        bytes_ -= entry.bytes();
    entry.version = std::move(version);
    entry.valid_through = valid_through;
    bytes_ += entry.bytes();
    for (; bytes_ > 2 * PrefetchedVersions::kMaxBytes && entries_.size() > 1;
         entries_.pop_front()) {
        bytes_ -= entries_.front().bytes();
        by_key_.erase(entries_.front().key);
    }
}

void LockedRowCache::invalidate(std::string_view key) {
    if (const auto found = by_key_.find(key); found != by_key_.end())
        found->second->valid_through = {};
}

void LockedRowCache::clear() {
    by_key_ = {};
    entries_.clear();
    bytes_ = 0;
}

const LockedRowCache::Version* LockedRowCache::find(std::string_view key,
                                                    Timestamp snapshot) const {
    const auto found = by_key_.find(key);
    if (found == by_key_.end()) return nullptr;
    const auto& [same_key, version, valid_through] = *found->second;
    return valid_through != Timestamp() && snapshot <= valid_through ? &version : nullptr;
}

void LockedRowCache::on_stronger_lock(std::string_view key) {
    const auto found = by_key_.find(key);
    if (found != by_key_.end() && found->second->valid_through != kForever)
        found->second->valid_through = {};
}

}  // namespace aerolith
