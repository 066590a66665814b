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
    /// Bit i is set if equal[i] is an array of values. With several arrays, the scan can read rows
    /// outside the bounds.
    std::uint32_t arrays = 0;
    /// Bit i is set if the column must be NULL; equal[i] is then a placeholder.
    std::uint32_t nulls = 0;
    /// The range. A bound whose date or timestamp type differs from the column's admits some extra rows.
    ExprPtr low, high;
    bool low_inclusive = true, high_inclusive = true;
    /// Inclusive bounds of the following columns, for the rows that equal `low` or `high`.
    std::vector<ExprPtr> low_rest, high_rest;
    bool next_not_null = false;  ///< the range excludes NULL
    /// For a spatial column, instead of `low` and `high`: the other operand, and the test that admits
    /// at least the matching rows. Without a test, `shape` is the origin of PhysicalScan::distance.
    ExprPtr shape;
    std::optional<SpatialTest> spatial_test;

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
    const IndexDescriptor* index = nullptr;  // null: the table's own key order; points into `table`
    IndexRange range;
    std::shared_ptr<const BitmapSearch> search;  // if set, replaces `index` and `range`
    bool unique_lookup = false;                  // at most one row: a get, no iterator
    bool by_ctid = false;  // TID scan: `range.equal` is a ctid or an array of them
    bool reverse = false;
    // The index entries contain all columns that are read. Not sent in plan fragments.
    bool index_only = false;
    std::vector<std::int16_t> output;  // per slot: a user or system attnum, or kRowKeyColumn
    std::vector<ExprPtr> filter;       // over the output slots
    /// Copies of the conditions in `filter` that can be evaluated on index entries, before the row is read. Not sent in
    /// plan fragments.
    std::vector<ExprPtr> entry_filter;
    std::vector<ExprPtr> index_conditions;  // for EXPLAIN: the conditions behind the range
    double scanned_rows = 0;                // estimated rows before the filter
    double scanned_bytes = 0;
    double expected_rows = 0;  // rows read before the parent stops the scan; 0 if it does not
    ExprPtr distance;          // nearest-first sort key over the output slots; may be null
    /// A condition that reads no slots. If it is not true, no row can match and the scan is skipped. May be null.
    ExprPtr gate;
    /// For each slot with a large document: the only parts that must be read. Not sent in plan fragments.
    std::map<std::size_t, std::vector<DocumentPath>> parts;
    /// The slots whose large values are left as references. A scan with such slots is not sent to other nodes.
    std::vector<std::uint32_t> unread;

    /// Returns whether EXPLAIN shows an index scan, unless `search` or `by_ctid` is set.
    bool uses_index() const {
        return index || reverse || !range.equal.empty() || range.low || range.high;
    }

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
    const PhysicalNode* pipeline_source() const override;
    std::optional<ScanSlot> filterable_source(std::uint32_t slot) const override;
};

}  // namespace aerolith
