#include "session/system_view_context.h"
#include "storage/mvcc/mvcc_store.h"
#include "storage/segments/segment_store.h"
#include "sysviews/aerolith/shown_keys.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {

/// Lists this node's columnar segments for the tables of the session's database, in key order.
Status produce_segments(SystemViewContext& context, RowBuilder& row) {
    const auto relations = relations_by_prefix(context.session.catalog());
    for (const SegmentStore::Line& line : context.session.storage().store().segments().list()) {
        const auto relation = relations.find(line.span.start.substr(0, sizeof(IndexId)));
        if (relation == relations.end()) continue;
        row.set("relation", relation->second).set("rows", line.rows).set("bytes", line.bytes);
        std::string columns;
        for (const ColumnDescriptor& column :
             context.session.catalog().relation(relation->second)->columns)
            if (!column.dropped && line.columns.has(static_cast<std::size_t>(column.number) - 1))
                columns += (columns.empty() ? "" : ", ") + column.name;
        row.set("disk_bytes", line.disk_bytes).set("columns", columns);
        TRY(row.set("changes", line.changes).set("scans", line.scans).emit());
    }
    return {};
}

}  // namespace aerolith
