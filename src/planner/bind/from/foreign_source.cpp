#include "planner/bind/from/foreign_source.h"

#include <charconv>

#include "catalog/column_masks.h"
#include "catalog/foreign_tables.h"
#include "catalog/generated_columns.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/stored/row_system_columns.h"

namespace aerolith {

std::shared_ptr<const ForeignSource> bind_foreign_source(BindContext& context,
                                                         const RelationDescriptor& table) {
    if (!table.server) return nullptr;
    const Catalog& catalog = context.environment.catalog;
    // Like any routine, this keeps the statement on the session's thread. It needs no EXECUTE privilege.
    const auto unchecked = context.uses.without_calls();
    ASSERT(context.uses.use_routine(foreign_scan_routine()).ok());
    ForeignSource source{context.uses.access(table.oid).role, {}};
    if (handler_of_server(table.server, catalog) == ForeignHandler::kPostgres) {
        source.remote_name = remote_table_name(table, catalog);
        const std::string_view batch = table_or_server_option(table, "batch_size", "1", catalog);
        std::from_chars(batch.data(), batch.data() + batch.size(), source.batch_size);
    }
    return std::make_shared<const ForeignSource>(std::move(source));
}

Status check_foreign_scan(const BindContext& context, const RelationDescriptor& table) {
    if (!table.server || context.environment.purpose == BindPurpose::kDescribe ||
        context.recorder.is_on())
        return {};
    const Catalog& catalog = context.environment.catalog;
    const ForeignHandler handler = handler_of_server(table.server, catalog);
    if (handler == ForeignHandler::kNone ||
        (handler == ForeignHandler::kFile &&
         std::ranges::all_of(table.columns, &ColumnDescriptor::dropped)))
        return foreign_access_error("reading a file without columns", table.server, catalog);
    if (!table.parents.empty() && !masked_for_any_role(table, catalog).empty())
        return not_supported("using a foreign table that inherits masks");
    if (has_virtual_columns(table))
        return not_supported("using a foreign table with virtual generated columns");
    return {};
}

Status bind_foreign_change(BindContext& context, LogicalModify& change) {
    const RelationDescriptor& table = *change.table;
    change.foreign = bind_foreign_source(context, table);
    if (!change.foreign || context.environment.purpose == BindPurpose::kDescribe) return {};
    if (change.kind == LogicalKind::kMerge)
        return error(SqlState::kFeatureNotSupported, "cannot execute MERGE on relation \"{}\"",
                     table.name)
            .detail("This operation is not supported for foreign tables.");
    if (std::ranges::any_of(table.triggers, [](const TriggerDescriptor& trigger) {
            return reads_row_version(trigger.when.get());
        }))
        return not_supported("a trigger condition on system columns of a foreign table");
    return check_foreign_scan(context, table);
}

}  // namespace aerolith
