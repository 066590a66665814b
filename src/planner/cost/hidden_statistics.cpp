#include "planner/cost/hidden_statistics.h"

#include "catalog/index_methods.h"
#include "catalog/spatial/spatial_class.h"
#include "planner/logical/filtered_scan.h"
#include "planner/logical/parameters.h"

namespace aerolith {
namespace {

/// Returns whether the estimator takes the sampled values of the column apart, into terms or extents.
bool has_divisible_values(const RelationDescriptor& table, std::int16_t number,
                          const ColumnStatistics& column) {
    return (!column.histogram.empty() && spatial_class_of(column.histogram[0].type().oid)) ||
           std::ranges::any_of(table.indexes, [&](const IndexDescriptor& index) {
               return kind_of(index).has_postings &&
                      std::ranges::count(index.columns, number, &IndexColumn::number) > 0;
           });
}

bool describes_parts(const LogicalScan& scan) {
    return !scan.statistics->expressions.empty() ||
           std::ranges::any_of(scan.statistics->columns, [&](const auto& each) {
               return !each.second.paths.empty() ||
                      has_divisible_values(*scan.table, each.first, each.second);
           });
}

void restrict_scan_statistics(const LogicalOp& op) {
    const auto* scan = op.try_as<LogicalScan>();
    if (!scan || !scan->statistics || !describes_parts(*scan)) return;
    const TableStatistics& all = *scan->statistics;
    auto kept = std::make_shared<TableStatistics>();
    kept->rows = all.rows;
    kept->bytes = all.bytes;
    for (const auto& [oid, group] : all.groups)
        if (group.expression_numbers.empty()) kept->groups.emplace(oid, group);
    for (const auto& [number, column] : all.columns) {
        ColumnStatistics& copy = kept->columns[number];
        copy.null_fraction = column.null_fraction;
        copy.average_width = column.average_width;
        copy.distinct = column.distinct;
        if (has_divisible_values(*scan->table, number, column)) continue;
        copy.common_values = column.common_values;
        copy.common_frequencies = column.common_frequencies;
        copy.histogram = column.histogram;
        copy.correlation = column.correlation;
        copy.sample = column.sample;
    }
    const_cast<LogicalScan*>(scan)->statistics = std::move(kept);  // the caller owns the plan
}

}  // namespace

void restrict_statistics(LogicalOp& plan, bool has_barrier_view) {
    for_each_operator(plan, [&](const LogicalOp& op) {
        if (has_barrier_view)
            restrict_scan_statistics(op);
        else if (is_barrier_filter(op))
            for_each_operator(op.child(), restrict_scan_statistics);
    });
}

}  // namespace aerolith
