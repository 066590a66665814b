#pragma once

#include <map>

#include "storage/spill/spill_cursor.h"
#include "storage/spill/spill_writer.h"

namespace aerolith {

/// Versions of keys in temporary files: a small log-structured merge tree (O'Neil et al. 1996) for
/// the state of one transaction. Memory use is about 0.3 % of the data, plus Bloom filters.
///
/// Each index has its own sorted runs. A batch that starts after the end of the newest run extends it, so ascending
/// keys make a single run. Runs are merged only when there are too many for one pass, or when readers have lost as much
/// time on them as the merge takes. A bulk load that the transaction does not query is therefore written once and read
/// once.
///
/// One thread at a time may call the non-const methods. The const ones are thread-safe.
class SpillSet {
  public:
    explicit SpillSet(SpillSpace& space) : writer_(space) {}

    using Add = std::function<Status(const SpillEntry&)>;
    /// Atomically adds the entries that `produce` passes to its argument.
    /// REQUIRES: the entries are sorted, and none of their keys already has an entry with a higher sequence number.
    Status add(const std::function<Status(const Add&)>& produce, const Pause& pause);
    /// Removes the entries with this sequence number or a higher one.
    void truncate(std::uint64_t sequence);
    /// Merges sorted runs if there are too many or they have slowed readers down enough. Otherwise costs one atomic
    /// load.
    Status merge_if_due(const Pause& pause) {
        return is_merge_due_.load(std::memory_order_relaxed) ? merge_all_due(pause) : Status();
    }

    /// Calls `visit` with the entries of `key` whose sequence number is below `below`, the newest
    /// first, for as long as it returns true.
    Status find(std::string_view key, std::uint64_t below,
                const std::function<bool(const SpillEntry&)>& visit) const;
    /// Returns a cursor over the entries in `span` whose sequence number is below `below`. An empty `span.end` means no
    /// upper bound.
    std::unique_ptr<SpillCursor> scan(const KeySpan& span, Direction direction,
                                      std::uint64_t below = UINT64_MAX) const;
    /// Returns false only if `span` has no entries. Reads no file.
    bool may_have_key_in(const KeySpan& span) const;
    /// Returns the number of sorted runs of all indexes.
    std::size_t run_count() const;

  private:
    std::vector<SpillPartitionPtr> partitions_in(const KeySpan& span) const;
    void publish(const std::string& name, std::vector<SpillRun> runs, std::uint64_t wasted);
    void note_waste(const SpillPartition& partition, std::uint64_t probes) const;
    Status merge_all_due(const Pause& pause);
    Status merge(const std::string& name, SpillPartitionPtr partition, const Pause& pause);

    SpillWriter writer_;
    mutable SpillBlockCache cache_;
    mutable std::atomic<bool> is_merge_due_{false};
    mutable std::mutex mutex_;  // held by readers of partitions_, and by the writer for changes
    std::map<std::string, SpillPartitionPtr, std::less<>> partitions_;
};

}  // namespace aerolith
