#pragma once

#include "executor/context.h"
#include "executor/filters/runtime_filter.h"
#include "planner/physical/plan.h"

namespace aerolith {

/// Builds runtime filters from the keys of one side of a hash join, for the scans on the other side. The scans use them
/// from publish() until this object is destroyed.
class JoinFilters {
  public:
    /// `side` is the child whose keys are collected. REQUIRES: the join discards unmatched rows of the other side.
    JoinFilters(const PhysicalHashJoin& join, std::size_t side, ExecContext& context);

    /// Collects the keys of `rows`. Gives up, and publishes nothing, if they exceed half of `hash_mem_bytes`.
    void add(const Chunk& rows);
    void publish();

  private:
    struct Column {
        std::uint32_t slot;
        ScanSlot target;
        std::vector<std::int64_t> keys = {};
    };

    ExecContext& context_;
    std::vector<Column> columns_;
    std::vector<std::shared_ptr<const RuntimeFilter>> published_;
};

/// Applies the runtime filters published for a scan. A filter that rejects too few rows is switched off.
class ScanFilters {
  public:
    ScanFilters(const PhysicalScan& scan, ExecContext& context) : scan_(scan), context_(context) {}

    struct Use {
        std::uint32_t slot;
        const RuntimeFilter* filter;  // not owned: it must expire with its join
        std::size_t asked = 0, passed = 0;
    };
    /// Looks up the currently published filters. Call at the start of each run of the scan.
    void renew();
    std::span<Use> uses() { return uses_; }
    /// Returns the positions of the rows that pass the filter, or nullptr if all do.
    SelectionPtr matching(Use& use, const Chunk& rows);
    /// Removes the rows that fail any filter.
    void filter(Chunk& rows);

  private:
    const PhysicalScan& scan_;
    ExecContext& context_;
    std::vector<Use> uses_;
};

}  // namespace aerolith
