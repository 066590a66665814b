#pragma once

#include <atomic>

#include "common/bytes.h"
#include "storage/ordered_store.h"

namespace aerolith {

/// The id that the key begins with; 0 of one that is too short.
inline std::uint32_t index_of_key(std::string_view key) {
    return key.size() < sizeof(std::uint32_t) ? 0 : load_big<std::uint32_t>(key.data());
}
/// All keys with that id.
KeySpan index_span_of(std::string_view key);

/// What a RowCache knows of an index as a whole. Several indexes may share one, which costs time and never an
/// answer. Thread-safe.
class IndexSummary {
  public:
    /// What was read in another one is outdated.
    std::uint32_t epoch() const { return epoch_.load(); }
    /// Gives the misses of the epoch that ends.
    std::uint64_t forget();

    /// Before the engine is asked for a row. Gives how often it has been in this epoch.
    std::uint64_t note_miss() { return ++misses_; }
    /// false: no row that is cached, or is about to be, has been read before now.
    bool was_asked() const { return misses_.load() > 0; }

    /// Whether the key is known to be above all that its index has, as one that comes from a sequence is.
    bool is_beyond_last(std::string_view key) const;
    void note_written(std::string_view key);
    /// The engine does not have it. After many of these the last key of the index is looked up.
    void note_absent(std::string_view key, OrderedStore& engine);

  private:
    std::uint64_t index_and_epoch(std::string_view key) const {
        return std::uint64_t{index_of_key(key)} << 32 | epoch();
    }

    std::atomic<std::uint32_t> epoch_{1}, absences_{0};
    std::atomic<std::uint64_t> misses_{0};
    /// The greatest eight bytes behind an id that it has seen, and the index_and_epoch() of which it has seen all.
    std::atomic<std::uint64_t> ceiling_{0}, complete_{0};
};

}  // namespace aerolith
