#pragma once

#include "catalog/statistics.h"
#include "sysviews/row_builder.h"
#include "types/format_settings.h"

namespace aerolith {

/// Sets the columns from null_frac to correlation, which pg_stats and pg_stats_ext_exprs have in common.
void set_column_statistics(RowBuilder& row, const ColumnStatistics& column, double table_rows,
                           const FormatSettings& format);

}  // namespace aerolith
