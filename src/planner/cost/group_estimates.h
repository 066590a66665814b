#pragma once

#include <set>

#include "catalog/statistics.h"
#include "functions/function.h"

// Estimates from statistics objects (PostgreSQL manual, "Extended Statistics").
namespace aerolith {

/// The condition `column <comparison> ANY (values)` on a table.
struct ColumnCondition {
    std::int16_t column = 0;
    const ColumnStatistics* statistics = nullptr;
    OperatorSpec::Kind comparison = OperatorSpec::Kind::kEqual;
    std::vector<Value> values;
    double selectivity = 1;
};

/// Returns the ratio of the selectivity of all `conditions` to the product of their selectivities. Uses the table's
/// statistics objects for the columns that they cover, and JointSelectivity for the others.
double dependence_of(std::vector<ColumnCondition> conditions, const TableStatistics& table);

/// Returns the number of distinct combinations of those `columns` that statistics objects cover, and removes those
/// columns from the set.
double take_known_combinations(std::set<std::int16_t>& columns, const TableStatistics& table);

}  // namespace aerolith
