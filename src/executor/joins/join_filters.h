#pragma once

#include "executor/context.h"
#include "executor/joins/runtime_filter.h"
#include "planner/physical/plan.h"

namespace aerolith {

/// Filters for the scans of one side of a join, of the keys of the other as they pass. The scans use
/// them from publish() on for as long as this lives.
class JoinFilters {
  public:
    /// `side`: the child whose keys are collected. REQUIRES: the join drops the other's rows that have
    /// no partner.
    JoinFilters(const PhysicalHashJoin& join, std::size_t side, ExecContext& context);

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

/// The filters that are published for a scan. One that stops too few rows is not asked again.
class ScanFilters {
  public:
    ScanFilters(const PhysicalScan& scan, ExecContext& context) : scan_(scan), context_(context) {}

    struct Use {
        std::uint32_t slot;
        const RuntimeFilter* filter;  // not shared: it has to end with its join
        std::size_t asked = 0, passed = 0;
    };
    /// At the start of each run of the scan.
    void renew();
    std::span<Use> uses() { return uses_; }
    /// The rows that pass; null: all.
    SelectionPtr matching(Use& use, const Chunk& rows);
    /// Keeps those that pass all.
    void filter(Chunk& rows);

  private:
    const PhysicalScan& scan_;
    ExecContext& context_;
    std::vector<Use> uses_;
};

}  // namespace aerolith
