#pragma once

#include "ddl/statement_context.h"
#include "parser/ast/changefeed.h"
#include "replication/feeds/feed_definition.h"

namespace aerolith {

/// A validated CREATE CHANGEFEED statement.
struct FeedRequest {
    FeedDefinition feed;
    std::optional<Timestamp> cursor;
    bool scans = true, only_scans = false;
    bool uses_copy = false;  ///< the client receives COPY data instead of rows
};

/// Resolves the tables and the options of the statement, and checks the privileges.
Result<FeedRequest> define_feed(const ast::CreateChangefeedStatement& statement,
                                StatementContext& context);

}  // namespace aerolith
