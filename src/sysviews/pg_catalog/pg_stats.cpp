#include <cmath>

#include "catalog/row_security.h"
#include "session/system_view_context.h"
#include "sysviews/distinct_share.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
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

/// Lists only the columns that the current role may read.
Status produce_pg_stats(SystemViewContext& context, const VirtualTable::Emit& emit) {
    RowBuilder row("pg_catalog", "pg_stats", emit);
    CatalogView& session = context.session;
    AccessChecker authority(session.catalog(), session.database());
    for (const auto& [oid, relation] : session.catalog().relations()) {
        TableStatisticsPtr statistics = session.catalog().statistics(oid);
        if (!statistics || has_row_security(*relation, session.current_role(), authority)) continue;
        for (const auto& [number, column] : statistics->columns) {
            if (relation->column(number).dropped) continue;
            Privileges granted = authority.on(session.current_role(), *relation) |
                                 authority.on_column(session.current_role(), *relation, number);
            if (!(granted & privilege::kSelect)) continue;
            row.set("schemaname", session.catalog().schema(relation->schema)->name)
                .set("tablename", relation->name);
            row.set("attname", relation->column(number).name)
                .set("inherited", relation->partition_key.has_value())
                .set("null_frac", static_cast<float>(column.null_fraction));
            row.set("avg_width", std::lround(column.average_width));
            row.set("n_distinct",
                    static_cast<float>(distinct_share(column.distinct, statistics->rows)));
            if (!column.common_values.empty()) {
                std::vector<std::string> frequencies;
                frequencies.reserve(column.common_frequencies.size());
                for (double frequency : column.common_frequencies)
                    frequencies.push_back(fmt::format("{}", static_cast<float>(frequency)));
                row.set("most_common_vals", values_text(column.common_values, session.format()));
                row.set("most_common_freqs", array_text(frequencies));
            }
            if (!column.histogram.empty())
                row.set("histogram_bounds", values_text(column.histogram, session.format()));
            TRY(row.set("correlation", static_cast<float>(column.correlation)).emit());
        }
    }
    return {};
}

}  // namespace aerolith
