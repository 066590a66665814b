#include "txn/rows/locked_row_cache.h"

namespace aerolith {

void LockedRowCache::add(Batch batch) {
    // One chunk of written rows needs a batch for the table, and one for each unique index.
    constexpr std::size_t kMaxBatches = 16;
    bytes_ += batch.versions.bytes();
    batches_.push_back(std::move(batch));
    while (batches_.size() > kMaxBatches || bytes_ > 2 * PrefetchedVersions::kMaxBytes) {
        bytes_ -= batches_.front().versions.bytes();
        batches_.pop_front();
    }
}

const LockedRowCache::Version* LockedRowCache::find(std::string_view key,
                                                    Timestamp snapshot) const {
    for (auto batch = batches_.rbegin(); batch != batches_.rend(); ++batch) {
        if (batch->valid_through < snapshot) continue;
        if (const Version* version = batch->versions.find(key)) return version;
    }
    return nullptr;
}

void LockedRowCache::on_stronger_lock(std::string_view key) {
    for (Batch& batch : batches_)
        if (batch.valid_through != kForever) batch.versions.erase(key);
}

void LockedRowCache::on_release_after(std::size_t lock_position) {
    while (!batches_.empty() && batches_.back().lock_position > lock_position) {
        bytes_ -= batches_.back().versions.bytes();
        batches_.pop_back();
    }
}

}  // namespace aerolith
