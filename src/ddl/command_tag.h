#pragma once

#include <string>

#include "parser/ast/object.h"
#include "parser/ast/statement.h"

namespace aerolith {

/// Returns the SQL keywords for an object type, such as "MATERIALIZED VIEW", or an empty string if the type has no
/// entry.
std::string_view object_words(ast::ObjectType type);
/// Returns the command tag that event triggers see for `statement`, such as "CREATE TABLE". Returns an empty string if
/// the statement fires no event triggers.
std::string event_tag(const ast::Statement& statement);
/// Returns true if `tag` is the tag of a PostgreSQL command that fires event triggers.
bool is_event_tag(std::string_view tag);

}  // namespace aerolith
