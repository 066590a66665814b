#pragma once

#include <optional>

#include "parser/antlr/token.h"
#include "parser/query_pattern.h"

namespace aerolith::antlr_glue {

/// Implements Parser::scan(): separates the literals of `text` from its other `tokens`. Returns nullopt if the
/// statement's syntax tree cannot be reused with other literals.
std::optional<QueryPattern> pattern_of(std::string_view text, const std::vector<SqlToken>& tokens);

}  // namespace aerolith::antlr_glue
