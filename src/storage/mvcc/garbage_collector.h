#pragma once

#include <span>

#include "storage/mvcc/garbage_plan.h"

namespace aerolith {

/// Frees the disk space of expired row versions, tombstones and erased ranges by compacting the ranges that
/// plan_garbage_collection() selects. The plan comes from the files themselves, so it survives a restart.
/// Thread-safe.
class GarbageCollector {
  public:
    GarbageCollector(OrderedStore& engine, HorizonOf horizon_of)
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

    OrderedStore& engine_;
    const HorizonOf horizon_of_;
    std::atomic<std::uint64_t> unflushed_expiry_{UINT64_MAX};
};

}  // namespace aerolith
