#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// Bounds of a scan in index order: equal values for a prefix of the index's columns, then a range
/// of the next. Expressions have no slots: constants, parameters and stable functions of them.
struct IndexRange {
    /// All that follows is of the columns behind the first, for each value of that (a skip scan). It may
    /// then name more rows than it stands for.
    bool skips_first = false;
    std::vector<ExprPtr> equal;
    /// The last of `equal` is an array whose elements are looked up one after another.
    bool last_is_array = false;
    ExprPtr low, high;
    bool low_inclusive = true, high_inclusive = true;
    bool next_is_null = false;   // IS NULL on the column after the prefix
    bool next_not_null = false;  // a range ends before (or starts after) the NULLs
};

/// Behind so many values of the first column a skip scan reads on without skipping.
inline constexpr std::size_t kMostSkips = 4096;

struct BitmapSearch;  // row_search.h

/// Its cost is that of its access path (physical/scan_costs.h).
struct PhysicalScan : PhysicalNode {
    PhysicalScan() : PhysicalNode(PlanKind::kScan) {}
    RelationPtr table;
    std::string alias;
    const IndexDescriptor* index = nullptr;  // null: the table's own key order; points into `table`
    IndexRange range;
    std::shared_ptr<const BitmapSearch> search;  // in the place of both
    bool unique_lookup = false;                  // at most one row: a get, no iterator
    bool by_place = false;                       // `range.equal` is a ctid, or an array of them
    bool reverse = false;
    bool index_only = false;                // the entries have the output. Fragments do without it
    std::vector<std::int16_t> output;       // per slot: attnum, system columns too, kRowKeyColumn
    std::vector<ExprPtr> filter;            // over the output slots
    std::vector<ExprPtr> index_conditions;  // for EXPLAIN: what the range stands for
    double scanned_rows = 0;                // those the filter sees
    double scanned_bytes = 0;
    ExprPtr gate;  // see LogicalScan
    /// By slot: all that need be read of a large document. Fragments do without it.
    std::map<std::size_t, std::vector<DocumentPath>> parts;

    /// What EXPLAIN calls an index scan, unless it has a search or goes by place.
    bool uses_index() const {
        return index || reverse || !range.equal.empty() || range.low || range.high ||
               range.next_is_null;
    }

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
    const PhysicalNode* pipeline_source() const override;
    std::optional<ScanSlot> filterable_source(std::uint32_t slot) const override;
};

}  // namespace aerolith
