#pragma once

#include <array>
#include <atomic>
#include <map>
#include <mutex>
#include <optional>

#include "storage/ordered_store.h"

namespace aerolith {

/// Speeds up short scans, for which a storage engine iterator costs a seek in every LSM level however little it finds.
/// The unit of caching is a region: the keys of one index that have the same first byte after the index ID. The cache
/// holds all rows of regions that are nearly empty and scanned much more often than written, such as the small
/// bookkeeping ranges of an inverted index. For larger regions it remembers the results of seeks.
/// Writers must call written() after writing to the engine and before the commit becomes visible. Thread-safe.
class ShortScanCache {
  public:
    explicit ShortScanCache(OrderedStore& engine) : engine_(engine) {}

    /// Like OrderedStore::iterate() on the rows family, but served from the cache if possible.
    std::unique_ptr<StoreIterator> iterate(const KeySpan& span, Caching caching);
    /// Returns the first key in `span`. Returns nullopt if there is none, or if seek results are not being cached for
    /// that part of the index.
    std::optional<std::string> first_key(const KeySpan& span);
    /// Invalidates the cached data for the region (index ID and next byte) that contains `key`.
    void written(std::string_view key);
    /// Invalidates the whole cache.
    void invalidate_rows();

  private:
    using Entries = std::vector<std::pair<std::string, std::string>>;
    class Iterator;

    struct Slot {
        std::atomic<std::uint64_t> changes{0};  // writes to any region that maps to this slot
        std::mutex mutex;
        std::string region;
        std::uint64_t known_changes = 0;
        std::uint32_t scans = 0;  // since `region` or `known_changes` last changed
        std::shared_ptr<const Entries> entries;
        std::map<std::string, std::string> gaps;  // key -> seek target known to lead to that key
    };

    Slot& slot_of(std::string_view key);
    /// Clears `slot` if it caches a key range other than `region`, or is stale. REQUIRES: the slot's mutex is held.
    void catch_up(Slot& slot, const KeySpan& region);
    void make_room(const Slot& needy);
    /// Returns the cached entries of `region`, or nullptr if the caller must read from the engine.
    std::shared_ptr<const Entries> find(const KeySpan& region);
    /// Reads all entries of `region` from the engine. Returns nullptr if they are too large to cache or the read fails.
    std::shared_ptr<const Entries> read(const KeySpan& region);

    OrderedStore& engine_;
    std::array<Slot, 509> slots_;
    std::atomic<std::size_t> gaps_{0};  // total over all slots
    std::atomic<std::size_t> hand_{0};
};

}  // namespace aerolith
