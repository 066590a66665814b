#pragma once

#include <span>

#include "storage/garbage_plan.h"

namespace aerolith {

/// Frees the disk space of expired row versions, tombstones and erased ranges by compacting the ranges that
/// plan_garbage_collection() selects. The plan comes from the files themselves, so it survives a restart.
/// Thread-safe.
class GarbageCollector {
  public:
    GarbageCollector(OrderedStore& engine, HorizonOf horizon_of)
        : engine_(engine), horizon_of_(std::move(horizon_of)) {}

    /// Records that the memtable has garbage that expires when the horizon passes `expiry`. An idle
    /// node would never flush it otherwise.
    void note_unflushed(Timestamp expiry);

    /// Compacts at most `max_ranges` ranges that overlap one of the prefixes, or any ranges if there are
    /// no prefixes, and returns how many. Blocks the thread. Setting `cancelled` ends it early.
    Result<std::size_t> collect(std::span<const std::string> prefixes, std::size_t max_ranges,
                                std::atomic<bool>* cancelled);

  private:
    Result<std::vector<GarbageRange>> plan(std::span<const std::string> prefixes);

    OrderedStore& engine_;
    const HorizonOf horizon_of_;
    std::atomic<std::uint64_t> unflushed_expiry_{UINT64_MAX};
};

}  // namespace aerolith
