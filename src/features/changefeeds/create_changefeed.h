#pragma once

#include "portal/client.h"

namespace aerolith {

class SessionContext;

/// Returns the result columns of a CREATE CHANGEFEED statement; none if it sends COPY data.
std::vector<ResultField> changefeed_fields(const ast::Statement& statement);

/// Starts the job of a changefeed or, without INTO, sends the feed to the client.
Result<std::string> execute_create_changefeed(const ast::Statement& statement,
                                              SessionContext& session, Client& client);

}  // namespace aerolith
