#pragma once

#include <string_view>

#include "common/result.h"

namespace aerolith {

class CatalogView;
class StatementContext;

/// Returns whether the current role is a superuser, or has the privileges of pg_operate_cluster.
bool may_operate_cluster(CatalogView& context);

/// Returns whether this node's operator has sent the running statement, and its text begins with `start`, ignoring case
/// and white space. The operator is on the Unix socket, and may_operate_cluster(). Other organizations can define views,
/// defaults and triggers that run in the operator's session, so only the text shows the operator's request.
bool is_operator_statement(StatementContext& context, std::string_view start);

/// Fails with 42501 in byzantine mode, where a superuser need not be this node's operator, and must not reach the
/// node's keys and configuration. Call it before any use of a file or a Unix socket that SQL has named. `action`
/// completes the message "permission denied to".
Status check_host_access(std::string_view action, CatalogView& context);
/// Like check_host_access(), but also succeeds if is_operator_statement() holds for `command`. Only for statements that
/// name the file in their own text.
Status check_host_command(std::string_view command, StatementContext& context);

}  // namespace aerolith
