#pragma once

#include "common/result.h"

namespace aerolith {

class BindContext;
struct SelectLevel;

/// Implements time_bucket_gapfill(), locf() and interpolate() of the extension timescaledb: if the first is a grouping key,
/// adds a row for each missing bucket of each group, and makes the select list read the result.
/// REQUIRES: the root of `level.plan` is the aggregation, or HAVING above it.
Status fill_gaps(BindContext& context, SelectLevel& level);
/// Fails with 0A000 if a grouping key calls time_bucket_gapfill().
Status refuse_gap_fill(const SelectLevel& level);

}  // namespace aerolith
