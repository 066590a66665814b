#pragma once

#include "catalog/spatial/extent.h"
#include "planner/nodes/node.h"

namespace aerolith {

/// Bounds of a scan in index order: equal values for a prefix of the index's columns, then a range
/// of the next. The expressions have no slots, and are evaluated at the start of each run.
struct IndexRange {
    static constexpr std::size_t kMaxColumns = 32;

    /// The rest applies to the columns after the first, for each value of the first (a skip scan).
    /// The scan can then read rows outside the bounds.
    bool skips_first = false;
    std::vector<ExprPtr> equal;
    /// Bit i is set if equal[i] is an array of values. With several arrays, the scan can read rows
    /// outside the bounds.
    std::uint32_t arrays = 0;
    /// Bit i is set if the column must be NULL; equal[i] is then a placeholder.
    std::uint32_t nulls = 0;
    /// A bound of another date or timestamp type than the column's admits a margin of further rows.
    ExprPtr low, high;
    bool low_inclusive = true, high_inclusive = true;
    /// Inclusive bounds of the following columns, for the rows that equal `low` or `high`.
    std::vector<ExprPtr> low_rest, high_rest;
    bool next_not_null = false;  ///< the range leaves out NULL
    /// For a spatial column, instead of `low` and `high`: the other operand, and the test that admits
    /// at least the matching rows. Without a test, `shape` is the origin of PhysicalScan::distance.
    ExprPtr shape;
    std::optional<SpatialTest> spatial_test;

    bool is_array(std::size_t i) const { return arrays >> i & 1; }
    bool is_null(std::size_t i) const { return nulls >> i & 1; }
    /// Returns whether `equal` is one combination of values that are not NULL.
    bool is_one_key() const { return arrays == 0 && nulls == 0; }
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
    bool index_only = false;  // the entries have the output that is read. Fragments do without it
    std::vector<std::int16_t> output;  // per slot: attnum, system columns too, kRowKeyColumn
    std::vector<ExprPtr> filter;       // over the output slots
    /// Copies of the conditions in `filter` that index entries can answer, which saves reading rows.
    /// Fragments do without it.
    std::vector<ExprPtr> entry_filter;
    std::vector<ExprPtr> index_conditions;  // for EXPLAIN: what the range stands for
    double scanned_rows = 0;                // those the filter sees
    double scanned_bytes = 0;
    double expected_rows = 0;  // that are read before the parent stops the scan; 0 if it does not
    ExprPtr distance;          // over the output slots: rows come in its order; may be null
    /// Reads no slots. Unless it holds, no row meets the conditions, and the scan is skipped. May be null.
    ExprPtr gate;
    /// By slot: all that need be read of a large document. Fragments do without it.
    std::map<std::size_t, std::vector<DocumentPath>> parts;
    /// The slots that keep their references to large values. A scan that has some is not sent to
    /// other nodes.
    std::vector<std::uint32_t> unread;

    /// What EXPLAIN calls an index scan, unless it has a search or goes by place.
    bool uses_index() const {
        return index || reverse || !range.equal.empty() || range.low || range.high;
    }

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
    const PhysicalNode* pipeline_source() const override;
    std::optional<ScanSlot> filterable_source(std::uint32_t slot) const override;
};

}  // namespace aerolith
