#pragma once

#include <string>

#include "parser/ast/object.h"
#include "parser/ast/statement.h"

namespace aerolith {

/// "MATERIALIZED VIEW", as in a command; empty: a kind that we do not have.
std::string_view object_words(ast::ObjectType type);
/// "CREATE TABLE", as event triggers know a statement; empty: it fires none.
std::string event_tag(const ast::Statement& statement);
/// Whether some statement of PostgreSQL that fires event triggers is called so.
bool is_event_tag(std::string_view tag);

}  // namespace aerolith
