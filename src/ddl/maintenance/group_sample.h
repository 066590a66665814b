#pragma once

#include <span>

#include "catalog/statistics_descriptor.h"
#include "ddl/maintenance/column_sample.h"
#include "functions/eval_context.h"

namespace aerolith {

/// The sampled rows of a table, from which the statistics of a column group are computed.
struct GroupSample {
    std::span<const SampledColumn> columns;
    std::span<const std::int16_t> expression_numbers;  ///< of the statistics object
    std::span<const std::vector<SampledValue>> rows;
    double table_rows = 0;
};

/// Computes the kinds of statistics that `object` requests, with at most `target` common combinations. Ignores the
/// columns that are not in the sample or have no ordering. Fails only if the statement is cancelled.
Result<ColumnGroupStatistics> summarise_group(const GroupSample& sample,
                                              const StatisticsDescriptor& object,
                                              std::size_t target, EvalContext& eval);

}  // namespace aerolith
