#include "features/support/index_size.h"

#include "catalog/inheritance.h"
#include "ddl/access/authorize.h"
#include "planner/cost/estimate.h"
#include "session/state/session_context.h"

namespace aerolith {

double estimated_index_bytes(const RelationDescriptor& table, std::span<const std::int16_t> columns,
                             SessionContext& session) {
    constexpr double kEntryOverhead = 12, kUnknownWidth = 12;
    // Only a role that may read the table learns the widths of its values.
    const TableStatisticsPtr statistics = require_privilege(table, privilege::kSelect, session).ok()
                                              ? session.catalog().statistics(table.oid)
                                              : nullptr;
    const auto width_of = [&](std::int16_t number) {
        if (statistics && statistics->columns.contains(number))
            return statistics->columns.at(number).average_width;
        const int length = number > 0 ? type_info(table.column(number).type.oid).length : -1;
        return length > 0 ? length : kUnknownWidth;
    };
    double width = kEntryOverhead + (table.key_columns.empty() ? sizeof(std::int64_t) : 0);
    for (const std::int16_t number : columns) width += width_of(number);
    if (const IndexDescriptor* key = table.primary_key())
        for (const IndexColumn& column : key->columns) width += width_of(column.number);
    const auto rows_of = [&](const RelationDescriptor& member) {
        const StatisticsTotals* totals = session.catalog().statistics_totals(member.oid);
        return member.partition_key ? 0
               : totals             ? totals->rows
                                    : session.planned_bytes(member) / default_row_bytes(member);
    };
    double rows = rows_of(table);
    if (table.partition_key)
        for (const RelationPtr& partition : descendants_of(table.oid, session.catalog()))
            rows += rows_of(*partition);
    return rows * width;
}

}  // namespace aerolith
