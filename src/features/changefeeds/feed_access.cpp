#include "features/changefeeds/feed_access.h"

#include "ddl/access/authorize.h"
#include "ddl/access/check_access.h"
#include "ddl/sharding/operator_statement.h"

namespace aerolith {
namespace {

Status check_feed_sink_access(std::string_view uri, CatalogView& session) {
    const AccessChecker authority = authority_of(session);
    if (authority.is_superuser(session.current_role())) return {};
    if (!uri.starts_with("file://"))
        return Error(SqlState::kInsufficientPrivilege,
                     "must be superuser to send a changefeed to another server")
            .hint("Omit INTO to receive the changes on this connection.");
    if (authority.acts_as(session.current_role(), kWriteServerFilesRole)) return {};
    return Error(SqlState::kInsufficientPrivilege,
                 "must be superuser or have privileges of the pg_write_server_files role to write "
                 "a changefeed to files");
}

}  // namespace

Status check_feed_access(const FeedDefinition& feed, StatementContext& session) {
    if (feed.sink) TRY(check_feed_sink_access(*feed.sink, session));
    std::vector<RelationAccess> accesses;
    for (const FeedTable& entry : feed.tables) {
        RelationAccess& access = accesses.emplace_back();
        access.relation = entry.rows.table;
        access.needed = privilege::kSelect;
        access.selected = entry.rows.needed_columns();
        access.selected.insert(entry.key.begin(), entry.key.end());
        // Pending changes can have columns that were dropped since, so column privileges do not suffice for all columns.
        const RelationPtr table = session.catalog().relation(entry.rows.table);
        if (!table || !entry.rows.columns.empty()) continue;
        if (!(authority_of(session).on(session.current_role(), *table) & privilege::kSelect))
            return permission_denied(*table);
        for (const ColumnDescriptor& column : table->columns)
            if (!column.dropped) access.selected.insert(column.number);
    }
    TRY(check_privileges(accesses, {}, session));
    return session.report_access(accesses,
                                 check_history_access(accesses, session.current_role(), session));
}

Status check_sink_files(const SinkAddress& address, CatalogView& session) {
    if (address.scheme != "file" && !address.parameters.contains("ssl.key.location") &&
        !address.parameters.contains("ssl.certificate.location"))
        return {};
    return check_host_access("use server files in a changefeed", session);
}

Result<std::vector<RelationPtr>> feed_leaves(const FeedDefinition& feed, const Catalog& catalog) {
    std::vector<RelationPtr> leaves;
    for (const FeedTable& entry : feed.tables) {
        const RelationPtr table = catalog.relation(entry.rows.table);
        if (!table) continue;
        for (const RelationPtr& leaf :
             table->partition_key ? descendants_of(table->oid, catalog) : std::vector{table}) {
            if (leaf->kind != RelationKind::kTable || leaf->temporary)
                return error(SqlState::kFeatureNotSupported,
                             "a changefeed cannot follow \"{}\": it is not a permanent table",
                             leaf->name);
            if (!leaf->partition_key) leaves.push_back(leaf);
        }
    }
    std::ranges::sort(leaves, {}, &RelationDescriptor::oid);
    // One table of the feed can have become a partition of another.
    leaves.erase(std::unique(leaves.begin(), leaves.end()), leaves.end());
    return leaves;
}

}  // namespace aerolith
