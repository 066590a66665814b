#include "catalog/row_security.h"
#include "session/system_view_context.h"
#include "sysviews/column_statistics_row.h"
#include "sysviews/row_builder.h"
#include "sysviews/shown_statistics.h"
#include "sysviews/sources.h"

namespace aerolith {

/// Lists only the columns that the current role may read.
Status produce_pg_stats(SystemViewContext& context, RowBuilder& row) {
    StatementContext& session = context.session;
    const Oid role = session.current_role();
    const AccessChecker authority(session.catalog(), session.database());
    const auto may_read = [&](const RelationDescriptor& table, std::int16_t column) {
        return !has_row_security(table, role, authority) &&
               ((authority.on(role, table) | authority.on_column(role, table, column)) &
                privilege::kSelect);
    };
    for (const Disclosure& shown : TRY(disclose_statistics(may_read, session))) {
        const RelationPtr& relation = shown.table;
        const TableStatisticsPtr statistics = session.catalog().statistics(relation->oid);
        for (const auto& [number, column] : statistics->columns) {
            if (!shown.includes(number)) continue;
            row.set("schemaname", session.catalog().schema(relation->schema)->name)
                .set("tablename", relation->name);
            row.set("attname", relation->column(number).name)
                .set("inherited", relation->partition_key.has_value());
            set_column_statistics(row, column, statistics->rows, session.format());
            TRY(row.emit());
        }
    }
    return {};
}

}  // namespace aerolith
