#pragma once

#include <boost/unordered/unordered_flat_map.hpp>
#include <deque>

#include "storage/encoding/key_hash.h"
#include "txn/protocol/prefetched_versions.h"

namespace aerolith {

/// Caches the rows of commit groups that one transaction has most recently locked, so that reading them needs no
/// network call. The locks keep the entries valid. Const methods may run concurrently.
class LockedRowCache {
  public:
    using Version = PrefetchedVersions::Version;
    static constexpr Timestamp kForever{UINT64_MAX};

    /// Adds the newest version of a locked key, and evicts the oldest entries beyond a fixed size. `valid_through` is
    /// the newest snapshot for which no version is missing. It is kForever, unless the lock is FOR KEY SHARE and so
    /// permits updates.
    void add(std::string_view key, Version version, Timestamp valid_through);
    /// Returns the newest version of `key` at a time when it was locked and all commits up to `snapshot` had been
    /// applied. Returns nullptr if the cache has none.
    const Version* find(std::string_view key, Timestamp snapshot) const;
    /// Must be called before `key` is locked in a stronger mode than FOR KEY SHARE.
    void on_stronger_lock(std::string_view key);
    /// Must be called when a lock on `key` is released.
    void invalidate(std::string_view key);
    void clear();

  private:
    struct Entry {
        std::string key;
        Version version{};
        Timestamp valid_through{};

        std::size_t bytes() const { return sizeof(Entry) + key.size() + version.row.size(); }
    };

    std::deque<Entry> entries_;  // oldest first
    boost::unordered_flat_map<std::string_view, Entry*, KeyHash> by_key_;
    std::size_t bytes_ = 0;
};

}  // namespace aerolith
