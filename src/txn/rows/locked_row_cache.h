#pragma once

#include <deque>

#include "txn/rows/prefetched_versions.h"

namespace aerolith {

/// Caches the remote rows that one transaction has most recently locked in batches, so that checking each of them for
/// a concurrent change needs no network call. The locks keep the entries valid. Const methods may run concurrently.
class LockedRowCache {
  public:
    using Version = PrefetchedVersions::Version;

    struct Batch {
        PrefetchedVersions versions;
        std::size_t lock_position = 0;  ///< LockOwner::position() once the rows were locked
        /// The newest snapshot for which no version is missing. It is kForever, unless the locks are FOR KEY SHARE and
        /// so permit updates.
        Timestamp valid_through;
    };
    static constexpr Timestamp kForever{UINT64_MAX};

    /// Adds a batch, and evicts the oldest ones beyond a fixed size.
    void add(Batch batch);
    /// Returns the newest version of `key` at a time when it was locked and all commits up to `snapshot` had been
    /// applied. Returns nullptr if the cache has none.
    const Version* find(std::string_view key, Timestamp snapshot) const;
    /// Must be called when `key` is locked in a stronger mode than FOR KEY SHARE.
    void on_stronger_lock(std::string_view key);
    /// Must be called when the locks since `lock_position` are released.
    void on_release_after(std::size_t lock_position);

  private:
    std::deque<Batch> batches_;  // oldest first
    std::size_t bytes_ = 0;
};

}  // namespace aerolith
