#pragma once

#include <span>

#include "api/graphql/language/ast.h"
#include "common/result.h"
#include "parser/antlr/token.h"

namespace aerolith::api::graphql {

/// Converts the concrete syntax tree of `text` to a Document. Fails with 42601 for an invalid escape, and for a
/// duplicate operation, fragment, variable, argument or input field.
Result<Document> build_document(std::string_view text, std::span<const SqlToken> tokens,
                                std::span<const SyntaxNode> nodes);

}  // namespace aerolith::api::graphql
