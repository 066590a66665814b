#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <span>

#include "storage/mvcc/garbage_plan.h"

namespace aerolith {

class CloneStore;

/// Frees the disk space of expired row versions, tombstones and erased ranges by compacting the ranges that
/// plan_garbage_collection() selects. The plan comes from the files themselves, so it survives a restart.
/// Thread-safe.
class GarbageCollector {
  public:
    GarbageCollector(CloneStore& engine, HorizonOf horizon_of)
        : engine_(engine), horizon_of_(std::move(horizon_of)) {}

    /// Records that the memtable has old row versions or tombstones that become removable when the GC horizon passes
    /// `expiry`. An idle node would otherwise never flush them.
    void note_unflushed(Timestamp expiry);

    /// Compacts up to `max_ranges` key ranges with much garbage that overlap one of `prefixes` (any ranges if
    /// `prefixes` is empty), and returns their number. Blocks the calling thread. Returns early if `cancelled` is set.
    Result<std::size_t> collect(std::span<const std::string> prefixes, std::size_t max_ranges,
                                std::atomic<bool>* cancelled);

  private:
    Result<std::vector<GarbageRange>> plan(std::span<const std::string> prefixes);
    /// Returns the files of the family, without the garbage that an earlier compaction has kept for clones.
    Result<std::vector<FileSummary>> summarize(Family family);

    CloneStore& engine_;
    const HorizonOf horizon_of_;
    std::atomic<std::uint64_t> unflushed_expiry_{UINT64_MAX};

    struct KeptForClones {
        std::uint64_t readers = 0;             // ShareMap::digest_of() before the compaction
        std::optional<std::uint64_t> entries;  // expired, and still there after it
    };
    std::mutex kept_mutex_;
    std::map<std::pair<Family, std::uint32_t>, KeptForClones> kept_;  // by index
};

}  // namespace aerolith
