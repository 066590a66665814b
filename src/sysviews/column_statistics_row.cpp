#include "sysviews/column_statistics_row.h"

#include <cmath>

#include "types/type_info.h"

namespace aerolith {
namespace {

std::string values_text(const std::vector<Value>& values, const FormatSettings& format) {
    std::vector<std::string> texts;
    for (const Value& value : values)
        type_info(value.type().oid).print(value.datum(), format, texts.emplace_back());
    return array_text(texts);
}

}  // namespace

std::string float_array_text(const std::vector<double>& numbers) {
    std::vector<std::string> texts;
    for (double number : numbers) texts.push_back(fmt::format("{}", static_cast<float>(number)));
    return array_text(texts);
}

void set_column_statistics(RowBuilder& row, const ColumnStatistics& column, double table_rows,
                           const FormatSettings& format) {
    row.set("null_frac", static_cast<float>(column.null_fraction));
    row.set("avg_width", std::lround(column.average_width));
    row.set("n_distinct", static_cast<float>(distinct_share(column.distinct, table_rows)));
    if (!column.common_values.empty()) {
        row.set("most_common_vals", values_text(column.common_values, format));
        row.set("most_common_freqs", float_array_text(column.common_frequencies));
    }
    if (!column.histogram.empty())
        row.set("histogram_bounds", values_text(column.histogram, format));
    // Only a restore sets the correlation.
    if (column.correlation != 0) row.set("correlation", static_cast<float>(column.correlation));
}

}  // namespace aerolith
