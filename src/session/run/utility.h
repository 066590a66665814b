#pragma once

#include <string>
#include <string_view>

#include "parser/parser.h"
#include "portal/client.h"

namespace aerolith {

class Backend;

/// Runs one utility statement (any statement that is not a query) and returns its command tag. Returns an empty string
/// if the tag has already been sent to the client.
Result<std::string> run_utility(const RawStatement& raw, std::string_view text, Client& client,
                                Backend& backend);
/// Records the changes to ledger tables of a statement that is about to commit midway, such as CREATE INDEX CONCURRENTLY.
Status record_utility_step(Backend& backend);
/// Converts a statement kind such as "CreateTable" to "CREATE TABLE".
std::string command_words(ast::StatementKind kind);

}  // namespace aerolith
