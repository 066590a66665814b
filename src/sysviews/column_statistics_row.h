#pragma once

#include "catalog/statistics.h"
#include "sysviews/row_builder.h"
#include "types/format_settings.h"

namespace aerolith {

/// Returns the n_distinct statistic as PostgreSQL stores it: the number of distinct values or, if that exceeds a tenth
/// of the rows, their negated fraction of the rows.
inline double distinct_share(double distinct, double rows) {
    return rows > 0 && distinct > rows / 10 ? -distinct / rows : distinct;
}

/// Formats `numbers` as a float4[] literal.
std::string float_array_text(const std::vector<double>& numbers);

/// Sets the columns from null_frac to correlation, which pg_stats and pg_stats_ext_exprs have in common.
void set_column_statistics(RowBuilder& row, const ColumnStatistics& column, double table_rows,
                           const FormatSettings& format);

}  // namespace aerolith
