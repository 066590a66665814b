#include <cmath>

#include "functions/registry.h"
#include "session/system_view_context.h"
#include "sysviews/column_statistics_row.h"
#include "sysviews/row_builder.h"
#include "sysviews/shown_statistics.h"
#include "sysviews/sources.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// The values of pg_statistic.stakindN, as in PostgreSQL.
enum class StatisticKind : std::int16_t { kCommonValues = 1, kHistogram = 2, kCorrelation = 3 };

Oid operator_of(std::string_view name, Oid type) {
    for (const OperatorSpec* spec : Registry::instance().operators(name))
        if (spec->left == type && spec->right == type) return spec->oid;
    return kInvalidOid;
}

class StatisticRow {
  public:
    StatisticRow(RowBuilder& row, Oid type, const FormatSettings& format)
        : row_(row), type_(type), format_(format) {}

    void add(StatisticKind kind, std::string_view op, const std::vector<double>& numbers,
             const std::vector<Value>& values) {
        ++place_;
        row_.set(at("stakind"), static_cast<std::int16_t>(kind))
            .set(at("staop"), operator_of(op, type_))
            .set(at("stacoll"), type_info(type_).collation);
        if (!numbers.empty()) row_.set(at("stanumbers"), float_array_text(numbers));
        std::vector<std::string> texts;
        for (const Value& value : values)
            type_info(type_).print(value.datum(), format_, texts.emplace_back());
        if (!texts.empty()) row_.set(at("stavalues"), array_text(texts));
    }

  private:
    std::string at(std::string_view column) const { return fmt::format("{}{}", column, place_); }

    RowBuilder& row_;
    Oid type_;
    const FormatSettings& format_;
    int place_ = 0;
};

}  // namespace

Status produce_pg_statistic(SystemViewContext& context, RowBuilder& row) {
    StatementContext& session = context.session;
    const auto any_column = [](const RelationDescriptor&, std::int16_t) { return true; };
    for (const Disclosure& shown : TRY(disclose_statistics(any_column, session))) {
        const RelationPtr& relation = shown.table;
        const TableStatisticsPtr statistics = session.catalog().statistics(relation->oid);
        for (const auto& [number, column] : statistics->columns) {
            if (!shown.includes(number)) continue;
            row.set("starelid", relation->oid)
                .set("staattnum", number)
                .set("stainherit", relation->partition_key.has_value())
                .set("stanullfrac", static_cast<float>(column.null_fraction));
            row.set("stawidth", std::lround(column.average_width))
                .set("stadistinct",
                     static_cast<float>(distinct_share(column.distinct, statistics->rows)));
            StatisticRow places(row, relation->column(number).type.oid, session.format());
            if (!column.common_values.empty())
                places.add(StatisticKind::kCommonValues, "=", column.common_frequencies,
                           column.common_values);
            if (!column.histogram.empty())
                places.add(StatisticKind::kHistogram, "<", {}, column.histogram);
            if (column.correlation != 0)
                places.add(StatisticKind::kCorrelation, "<", {column.correlation}, {});
            TRY(row.emit());
        }
    }
    return {};
}

}  // namespace aerolith
