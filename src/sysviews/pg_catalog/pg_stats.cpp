#include "catalog/column_masks.h"
#include "catalog/row_security.h"
#include "session/system_view_context.h"
#include "sysviews/column_statistics_row.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {

/// Lists only the columns that the current role may read.
Status produce_pg_stats(SystemViewContext& context, RowBuilder& row) {
    CatalogView& session = context.session;
    AccessChecker authority(session.catalog(), session.database());
    for (const auto& [oid, relation] : session.catalog().relations()) {
        TableStatisticsPtr statistics = session.catalog().statistics(oid);
        if (!statistics || has_row_security(*relation, session.current_role(), authority)) continue;
        const MaskedColumns masks = masked_columns(*relation, session.current_role(), authority);
        for (const auto& [number, column] : statistics->columns) {
            if (relation->column(number).dropped || masks.contains(number)) continue;
            Privileges granted = authority.on(session.current_role(), *relation) |
                                 authority.on_column(session.current_role(), *relation, number);
            if (!(granted & privilege::kSelect)) continue;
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
