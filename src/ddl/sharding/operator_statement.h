#pragma once

#include <string_view>

namespace aerolith {

class StatementContext;

/// Returns whether this node's operator has sent the running statement, and its text begins with `start`, ignoring case
/// and white space. The operator is a superuser on the Unix socket. Other organizations can define views, defaults and
/// triggers that run in the operator's session, so only the text shows what the operator has requested.
bool is_operator_statement(StatementContext& context, std::string_view start);

}  // namespace aerolith
