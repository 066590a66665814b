#pragma once

#include <array>
#include <atomic>
#include <map>
#include <mutex>
#include <optional>

#include "storage/ordered_store.h"

namespace aerolith {

/// A region is the keys of an index that begin with the same byte. Of those that are nearly empty, and scanned
/// much more often than written, this has all that the family `rows` has: the list of an inverted
/// index's runs, its empty tail. An iterator of the engine costs a seek in each of its levels, however little it
/// finds. Of larger ones it knows where seeks have ended. Thread-safe, and told of changes as a RowCache is.
class RegionCache {
  public:
    explicit RegionCache(OrderedStore& engine) : engine_(engine) {}

    /// As OrderedStore::iterate().
    std::unique_ptr<StoreIterator> iterate(const KeySpan& span, Caching caching);
    /// The first key of the span, if it has one and its region is that quiet.
    std::optional<std::string> first_key(const KeySpan& span);
    void written(std::string_view key);
    void forget();

  private:
    using Entries = std::vector<std::pair<std::string, std::string>>;
    class Iterator;

    struct Slot {
        std::atomic<std::uint64_t> changes{0};  // of any region that falls here
        std::mutex mutex;
        std::string region;
        std::uint64_t known_changes = 0;
        std::uint32_t scans = 0;  // since either of these two was another
        std::shared_ptr<const Entries> entries;
        std::map<std::string, std::string> gaps;  // a key, and from where on it is the first
    };

    Slot& slot_of(std::string_view key);
    /// Drops what the slot has of another region, or of before a change. REQUIRES: it is locked.
    void catch_up(Slot& slot, const KeySpan& region);
    void make_room(const Slot& needy);
    /// Null, of both: the engine has to be asked.
    std::shared_ptr<const Entries> find(const KeySpan& region);
    std::shared_ptr<const Entries> read(const KeySpan& region);

    OrderedStore& engine_;
    std::array<Slot, 509> slots_;
    std::atomic<std::size_t> gaps_{0};  // of all slots
    std::atomic<std::size_t> hand_{0};
};

}  // namespace aerolith
