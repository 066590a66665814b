#pragma once

#include "api/graphql/language/ast.h"
#include "common/result.h"

namespace aerolith::api::graphql {

/// Parses an executable document. Fails with 42601 for a syntax error or a duplicate name, with 22021 for invalid
/// UTF-8, and with 54001 beyond kMaxTokens or kMaxNesting. Thread-safe.
Result<Document> parse_document(std::string_view text);

}  // namespace aerolith::api::graphql
