#include "txn/rows/locked_row_cache.h"

namespace aerolith {

void LockedRowCache::add(std::string_view key, Version version, Timestamp valid_through) {
    const auto [entry, is_new] = entries_.try_emplace(std::string(key));
    if (is_new)
        order_.push_back(entry);
    else
        bytes_ -= bytes_of(*entry);
    entry->second = {std::move(version), valid_through};
    bytes_ += bytes_of(*entry);
    for (; bytes_ > 2 * PrefetchedVersions::kMaxBytes && order_.size() > 1; order_.pop_front()) {
        bytes_ -= bytes_of(*order_.front());
        entries_.erase(order_.front());
    }
}

const LockedRowCache::Version* LockedRowCache::find(std::string_view key,
                                                    Timestamp snapshot) const {
    const auto found = entries_.find(key);
    if (found == entries_.end()) return nullptr;
    const auto& [version, valid_through] = found->second;
    return valid_through != Timestamp() && snapshot <= valid_through ? &version : nullptr;
}

void LockedRowCache::on_stronger_lock(std::string_view key) {
    const auto found = entries_.find(key);
    if (found != entries_.end() && found->second.valid_through != kForever)
        found->second.valid_through = {};
}

}  // namespace aerolith
