#pragma once

#include "catalog/spatial/extent.h"
#include "planner/nodes/node.h"

namespace aerolith {

/// The bounds of a scan in index order: equality on a prefix of the index columns, then a range on the next column. The
/// expressions read no slots, and are evaluated at the start of each run.
struct IndexRange {
    static constexpr std::size_t kMaxColumns = 32;

    /// True for a skip scan: the other fields apply to the columns after the first, for each value of the first. The
    /// scan may then read rows outside the bounds.
    bool skips_first = false;
    std::vector<ExprPtr> equal;
    /// Bit i is set if equal[i] is an array of alternative values, as for IN. With several arrays, the scan can read
    /// rows outside the bounds.
    std::uint32_t arrays = 0;
    /// Bit i is set if index column i must be NULL; equal[i] is then a placeholder.
    std::uint32_t nulls = 0;
    /// The lower and upper bound of the index column after those in `equal`. A bound whose date or timestamp type
    /// differs from the column's admits some extra rows.
    ExprPtr low, high;
    bool low_inclusive = true, high_inclusive = true;
    /// For a row comparison such as (a, b) > (1, 2): inclusive bounds on the later index columns, which apply to the
    /// rows that equal `low` or `high`.
    std::vector<ExprPtr> low_rest, high_rest;
    bool next_not_null = false;  ///< true if the column after those in `equal` must not be NULL
    /// Used instead of `low` and `high` for a spatial index column. `shape` is the value that the column is compared
    /// with, and `spatial_test` a test that admits at least the matching rows. Without a test, `shape` is the point
    /// from which PhysicalScan::distance is measured.
    ExprPtr shape;
    std::optional<SpatialTest> spatial_test;
    ExprPtr radius;  ///< if set, the distance by which `shape` is widened for `spatial_test`

    bool is_array(std::size_t i) const { return arrays >> i & 1; }
    bool is_null(std::size_t i) const { return nulls >> i & 1; }
    /// Returns whether `equal` is one combination of values that are not NULL.
    bool is_one_key() const { return arrays == 0 && nulls == 0; }
};

/// After this many distinct values of the first column, a skip scan continues sequentially.
inline constexpr std::size_t kMaxSkips = 4096;

struct BitmapSearch;  // row_search.h

/// A scan of a table or an index. The cost comes from its access path (physical/scan_costs.h).
struct PhysicalScan : PhysicalNode {
    PhysicalScan() : PhysicalNode(PlanKind::kScan) {}
    RelationPtr table;
    std::string alias;
    std::uint32_t repetition = 0;  // see LogicalScan; not sent to other nodes
    // Points into `table`; null to read the table in its own key order
    const IndexDescriptor* index = nullptr;
    IndexRange range;
    // Set for a bitmap scan; replaces `index` and `range`
    std::shared_ptr<const BitmapSearch> search;
    bool unique_lookup = false;  // at most one row matches, so a point read replaces the iterator
    bool by_ctid = false;        // TID scan: `range.equal` is a ctid or an array of them
    bool reverse = false;
    // True for an index-only scan: the index entries contain all columns that are read.
    bool index_only = false;
    std::vector<std::int16_t> output;  // per slot: a user or system attnum, or kRowKeyColumn
    std::vector<ExprPtr> filter;  // the conditions that a row must satisfy, over the output slots
    /// Copies of the conditions in `filter` that can be evaluated on index entries, before the row is read. Not sent to
    /// other nodes with the plan.
    std::vector<ExprPtr> entry_filter;
    // For EXPLAIN: the conditions from which `range` was derived
    std::vector<ExprPtr> index_conditions;
    double scanned_rows = 0;  // estimated rows before the filter
    double scanned_bytes = 0;
    double expected_rows = 0;  // rows read before the parent stops the scan; 0 if it does not
    // For a nearest-neighbor scan: the distance to sort by, over the output slots; else null
    ExprPtr distance;
    /// The index whose IndexKind::nearest_scan returns the rows, in approximately ascending `distance` from
    /// `range.shape`. Points into `table`. `index` is then null. With IndexKind::distance_search, the order is exact.
    const IndexDescriptor* nearest_index = nullptr;
    std::size_t nearest_column = 0;  ///< the column of `nearest_index` that `distance` reads
    /// A condition that reads no slots. If it is not true, no row can match and the scan is skipped. May be null.
    ExprPtr gate;
    /// For each output slot with large values: the paths of the only parts that must be read.
    std::map<std::size_t, std::vector<DocumentPath>> parts;
    /// The output slots whose large out-of-line values are not loaded. A scan with such slots is sent to other
    /// nodes only without its parents.
    std::vector<std::uint32_t> unread;
    /// Whether the scan runs at the nodes that store the rows if the joins above it run at this node.
    bool is_pushed_down_alone = false;

    /// Returns whether EXPLAIN shows an index scan rather than a sequential scan. Meaningless if `search` or `by_ctid`
    /// is set.
    bool uses_index() const {
        return index || nearest_index || reverse || !range.equal.empty() || range.low || range.high;
    }

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
    const PhysicalNode* pipeline_source() const override;
    std::optional<ScanSlot> filterable_source(std::uint32_t slot) const override;
};

}  // namespace aerolith
