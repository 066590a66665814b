#include "planner/physical/scan_costs.h"

#include "types/type_info.h"

namespace aerolith {
namespace {

constexpr double kSegmentRowCost = 0.008, kSegmentByteCost = 0.0004;
/// This many rows are costed without segments. Segments are built only after scans have missed them, and rebuilt after
/// writes, so a small table often has none.
constexpr double kRowsWithoutSegments = 49152;

double value_bytes(const LogicalScan& scan, const ScanColumn& column) {
    if (scan.statistics)
        if (const auto known = scan.statistics->columns.find(column.number);
            known != scan.statistics->columns.end() && known->second.average_width > 0)
            return known->second.average_width;
    const std::int16_t length = type_info(column.type.oid).length;
    return length > 0 ? length : 32;
}

}  // namespace

double table_scan_cost(const LogicalScan& scan, double table_rows, double rows) {
    if (rows <= kRowsWithoutSegments) return rows * kRowCost;
    double of_segment = kSegmentRowCost;
    for (const ScanColumn& column : scan.columns)
        of_segment += column.number > 0 ? value_bytes(scan, column) * kSegmentByteCost : kRowCost;
    const double table_bytes = scan.statistics ? scan.statistics->bytes : scan.stored_bytes;
    const double share = std::min(1.0, scan.segment_bytes / std::max(table_bytes, table_rows));
    return rows * kRowCost -
           (rows - kRowsWithoutSegments) * share * std::max(0.0, kRowCost - of_segment);
}

}  // namespace aerolith
