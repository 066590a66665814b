#include "txn/writes/row_moves.h"

#include <algorithm>

#include "txn/writes/write_types.h"

namespace aerolith {

Result<std::string> RowMoves::destination(Removal removal) {
    while (!removal.moved_to.empty() && removal.moved_to != kTableRowDeleted) {
        const std::vector<Removal>* all = TRY(removals_from(removal.moved_to));
        const auto earlier = std::ranges::partition_point(
            *all, [&](const Removal& other) { return other.position > removal.position; });
        if (earlier == all->begin()) return std::move(removal.moved_to);
        removal = *std::prev(earlier);
    }
    return std::string();
}

Result<const std::vector<RowMoves::Removal>*> RowMoves::removals_from(const std::string& key) {
    constexpr std::size_t kMinCachedRemovals = 8, kMaxCachedBytes = 32u << 20;
    if (const auto cached = cache_.find(key); cached != cache_.end())
        return &std::as_const(cached->second);
    uncached_ = TRY(lookup_(key));
    if (uncached_.size() < kMinCachedRemovals) return &std::as_const(uncached_);
    if (cached_bytes_ > kMaxCachedBytes) {
        cache_.clear();
        cached_bytes_ = 0;
    }
    for (const Removal& removal : uncached_)
        cached_bytes_ += sizeof removal + removal.moved_to.size();
    return &std::as_const(cache_[key] = std::move(uncached_));
}

}  // namespace aerolith
