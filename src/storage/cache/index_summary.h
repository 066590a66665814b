#pragma once

#include <atomic>

#include "common/bytes.h"
#include "storage/ordered_store.h"

namespace aerolith {

/// Returns the index ID at the start of `key`, or 0 if the key is too short.
inline std::uint32_t index_of_key(std::string_view key) {
    return key.size() < sizeof(std::uint32_t) ? 0 : load_big<std::uint32_t>(key.data());
}
/// Returns the span of all keys in the same index as `key`.
KeySpan index_span_of(std::string_view key);

/// The per-index state of a RowCache: an invalidation epoch, a miss count and an upper bound on the keys. Several
/// indexes may share one summary, which affects performance but not correctness. Thread-safe.
class IndexSummary {
  public:
    /// Returns the current invalidation epoch. Rows cached in an earlier epoch are invalid.
    std::uint32_t epoch() const { return epoch_.load(); }
    /// Invalidates all cached rows by starting a new epoch. Returns the miss count of the old epoch.
    std::uint64_t invalidate_rows();

    /// Counts a cache miss and returns the total for this epoch. Must be called before the row is read from the engine.
    std::uint64_t note_miss() { return ++misses_; }
    /// Returns whether note_miss() has ever been called. If not, no row of the index is cached or being read for
    /// caching.
    bool has_misses() const { return misses_.load() > 0; }

    /// Returns true if `key` is known to be greater than every key in its index, as is typical of keys from a sequence.
    bool is_beyond_last(std::string_view key) const;
    /// Records that `key` was written, raising the upper bound on the index's keys if necessary.
    void note_written(std::string_view key);
    /// Records that the storage engine does not contain `key`. After many such lookups, reads the last key of the index
    /// to establish the upper bound that is_beyond_last() uses.
    void note_absent(std::string_view key, OrderedStore& engine);

  private:
    std::uint64_t index_and_epoch(std::string_view key) const {
        return std::uint64_t{index_of_key(key)} << 32 | epoch();
    }

    std::atomic<std::uint32_t> epoch_{1}, absences_{0};
    std::atomic<std::uint64_t> misses_{0};
    /// `ceiling_` is the upper bound on the keys: the maximum of the eight bytes after the index ID over all keys seen.
    /// `complete_` is the index_and_epoch() for which that bound is known to cover every key.
    std::atomic<std::uint64_t> ceiling_{0}, complete_{0};
};

}  // namespace aerolith
