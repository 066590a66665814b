#pragma once

#include "ddl/statement_context.h"
#include "replication/feeds/feed_definition.h"
#include "replication/feeds/sink_address.h"

namespace aerolith {

/// Checks that the current role may write to the feed's sink, and may read the history of the columns that the feed
/// uses, because events contain old rows. Fails with 42501, also if row-level security applies to the role.
/// Audits the read.
Status check_feed_access(const FeedDefinition& feed, StatementContext& session);

/// Applies check_host_access() if the sink writes files, or reads credentials from them.
Status check_sink_files(const SinkAddress& address, CatalogView& session);

/// Returns the tables and partitions that store the feed's rows, in the order of their OIDs. Skips tables that
/// `catalog` lacks. Fails with 0A000 if the change stream does not cover one of them.
Result<std::vector<RelationPtr>> feed_leaves(const FeedDefinition& feed, const Catalog& catalog);

}  // namespace aerolith
