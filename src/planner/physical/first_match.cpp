#include "planner/physical/first_match.h"

#include "planner/cost/estimated_value.h"
#include "planner/cost/joint_selectivity.h"
#include "planner/logical/comparisons.h"

namespace aerolith {
namespace {

/// Returns null unless ANALYZE has kept a sample of the column.
const ColumnStatistics* sampled_column(const LogicalScan& scan, std::int16_t number) {
    if (!scan.statistics) return nullptr;
    const auto found = scan.statistics->columns.find(number);
    return found == scan.statistics->columns.end() || found->second.sample.empty() ? nullptr
                                                                                   : &found->second;
}

/// Ignores a bound whose value is not known at planning time.
void add_known_bound(const KeyBound& bound, const ColumnStatistics& column, JointSelectivity& rows,
                     EvalContext& eval) {
    using Comparison = OperatorSpec::Kind;
    if (!bound.value || reads_setting(*bound.value)) return;
    if (bound.kind == KeyBound::Kind::kAnyOf) {
        if (const auto values = constant_elements(*bound.value))
            rows.add(column, Comparison::kEqual, *values);
    } else if (const std::optional<Value> value = estimated_value(*bound.value, eval)) {
        rows.add(column,
                 bound.kind == KeyBound::Kind::kLow    ? Comparison::kGreaterEqual
                 : bound.kind == KeyBound::Kind::kHigh ? Comparison::kLessEqual
                                                       : Comparison::kEqual,
                 {&*value, 1});
    }
}

}  // namespace

double fraction_before_first_match(const LogicalScan& scan, const ConditionList& conditions,
                                   const AccessPath& path, bool reverse, EvalContext& eval) {
    // The sample has too few rows of one value to show their order.
    if (path.order.empty() || path.search || path.distance || !path.range.equal.empty()) return 0;
    const KeyColumn& key = path.order.front();
    const ColumnStatistics* ordered = sampled_column(scan, key.number);
    if (!ordered || !key.collation.empty() || !key.comparison_rule.empty()) return 0;
    JointSelectivity range, filter;
    for (const ScanColumn& column : scan.columns)
        if (const ColumnStatistics* statistics = sampled_column(scan, column.number))
            for (const KeyBound& bound :
                 key_bounds(scan.columns, conditions, {column.number, column.type}))
                add_known_bound(bound, *statistics, statistics == ordered ? range : filter, eval);
    return filter.fraction_before_first(range, *ordered, key.descending != reverse,
                                        key.nulls_first != reverse);
}

}  // namespace aerolith
