#pragma once

#include "session/feature.h"

namespace aerolith {

/// Returns the handler for `kind`, or nullptr if statements of this kind have no SessionStatementHandler.
SessionStatementHandler find_session_statement(ast::StatementKind kind);
/// Returns whether the node must catch up with catalog changes committed on other nodes before running the statement.
/// Returns false for statements that depend only on session state.
bool needs_newest_catalog(const ast::Statement& statement, SessionSettings& settings);

}  // namespace aerolith
