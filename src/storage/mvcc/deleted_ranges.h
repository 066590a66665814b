#pragma once

#include <array>
#include <atomic>
#include <map>
#include <mutex>
#include <optional>
#include <span>

#include "storage/ordered_store.h"
#include "storage/segments/row_change.h"

namespace aerolith {

/// Key ranges in which every row is deleted, so that scans can seek past the tombstones. The first scan
/// that steps over many tombstones records their range, much as PostgreSQL marks dead index entries.
/// A range applies only to snapshots at or after its newest deletion; older ones still find their rows.
/// The ranges are a bounded cache in memory. Thread-safe.
///
/// A range never hides a row because record() registers it before it reads the store, and a writer
/// calls written() after it has written to the store: a row that record() misses splits the range.
class DeletedRanges {
  public:
    explicit DeletedRanges(OrderedStore& engine, std::size_t max_ranges = 1u << 16)
        : engine_(engine), max_ranges_(max_ranges) {}

    /// Returns the recorded range that a scan enters at `position`, if that range has no rows at snapshot `at`;
    /// otherwise returns nullopt. In a forward scan, `position` is the next key to read; in a reverse scan, the
    /// remaining keys are before it.
    std::optional<KeySpan> find(std::string_view position, Direction direction, Timestamp at);
    /// Records the first subrange of `span` that is not yet recorded, if all its rows are deleted.
    /// REQUIRES: `span` is within one index.
    Status record(KeySpan span);

    /// Removes the keys of newly written rows from the recorded ranges. Writers must call it after they have written to
    /// the store and before the commit is visible.
    void written(std::span<const RowChange> changes);
    /// Like written(), for a span in which any row may have changed. An empty `span.end` means no upper bound.
    void invalidate(const KeySpan& span);

    std::size_t size() const { return size_.load(); }
    /// Returns the number of tombstones that scans have stepped over individually.
    std::uint64_t tombstones_read() const { return tombstones_read_.load(); }
    void count_tombstones(std::uint64_t count) {
        tombstones_read_.fetch_add(count, std::memory_order_relaxed);
    }

  private:
    struct Range {
        std::string end;
        Timestamp deleted_at;  // timestamp of the newest tombstone
        // ID of the record() call still verifying the range; 0 once verified
        std::uint64_t ticket = 0;
        bool was_used = true;      // for CLOCK eviction
    };
    using Ranges = std::map<std::string, Range, std::less<>>;
    struct alignas(64) Shard {
        std::atomic<bool> is_used{false};
        std::mutex mutex;
        Ranges ranges;
    };

    Shard& shard_of(std::string_view key);
    /// Returns the newest tombstone in the span, or nullopt if the span has a row.
    Result<std::optional<Timestamp>> newest_deletion(const KeySpan& span);
    void evict();

    // --- REQUIRES: the shard's mutex is held
    static Ranges::iterator first_ending_after(Shard& shard, std::string_view key);
    Ranges::iterator erase(Shard& shard, Ranges::iterator range);
    void cut(Shard& shard, const KeySpan& span);

    OrderedStore& engine_;
    const std::size_t max_ranges_;
    std::array<Shard, 61> shards_;
    std::atomic<std::size_t> size_{0}, clock_hand_{0};
    std::atomic<std::uint64_t> tickets_{0}, tombstones_read_{0};
};

}  // namespace aerolith
