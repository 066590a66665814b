#pragma once

#include <string_view>

#include "common/result.h"
#include "parser/plpgsql/tree.h"

namespace aerolith {

/// Parses the body of a PL/pgSQL function. Errors match PostgreSQL's, and their positions are byte offsets into `body`.
/// Embedded SQL is kept as text and is not parsed here.
Result<plpgsql::Function> parse_plpgsql(std::string_view body);

}  // namespace aerolith
