#pragma once

#include "executor/context.h"
#include "planner/nodes/scan.h"
#include "storage/segments/segment_store.h"

namespace aerolith {

/// The conditions of a scan that the zone maps of columnar segments can rule out for a whole block: comparisons of a
/// column that is stored as integers with a value, or a list of values, that is the same for all rows.
class ZoneBounds {
  public:
    /// Uses those of `conditions` that restrict one of `columns`. The other arguments must outlive the object.
    ZoneBounds(const PhysicalScan& scan, std::span<const ExprPtr> conditions, ColumnMask columns,
               ExecContext& context);

    bool empty() const { return bounds_.empty(); }
    ColumnMask columns() const;
    /// Evaluates the compared values. Call at the start of each run of the scan.
    void renew();
    /// Returns false only if no row of `batch` meets the conditions.
    bool admits(const SegmentBatch& batch) const;
    /// Returns the parts of `piece` that may have a matching row, in key order, and counts the other blocks as skipped.
    /// REQUIRES: its cursor, if it has one, reads columns() and the keys.
    Result<std::vector<KeySpan>> admitted_spans(SegmentPiece& piece) const;

  private:
    struct Bound {
        std::size_t column;
        Oid type;  // of the column
        OperatorSpec::Kind kind;
        const Expr* value;
        std::int64_t low = INT64_MIN, high = INT64_MAX;
    };

    const PhysicalScan& scan_;
    ExecContext& context_;
    std::vector<Bound> bounds_;
};

/// Counts a block for EXPLAIN ANALYZE.
void count_block(bool is_read, const PhysicalScan& scan, ExecContext& context);

}  // namespace aerolith
