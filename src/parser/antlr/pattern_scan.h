#pragma once

#include <optional>

#include "parser/antlr/token.h"
#include "parser/query_pattern.h"

namespace aerolith::antlr_glue {

/// Implements Parser::scan() over the tokens of `text`.
std::optional<QueryPattern> pattern_of(std::string_view text, const std::vector<SqlToken>& tokens);

}  // namespace aerolith::antlr_glue
