#pragma once

#include <string_view>
#include <vector>

#include "parser/antlr/token.h"

namespace aerolith::antlr_glue {

/// Returns the content of the first block comment that begins with a plus sign, without that sign, among the comments
/// before each of the tokens [first, end) of `text`. Returns an empty string if there is none.
std::string_view hint_comment(std::string_view text, const std::vector<SqlToken>& tokens,
                              std::size_t first, std::size_t end);

}  // namespace aerolith::antlr_glue
