#pragma once

#include "functions/full_text/analyzer.h"
#include "functions/json/populate.h"

namespace aerolith::fts {

/// Returns the lexemes of a JSON document. `wanted` selects the items to index: "key", "string", "numeric", "boolean",
/// "all", or an array of these. The default is strings. Positions are spaced so that a phrase does not match across two
/// values.
Result<TsVector> analyze_json(AnyJson document, std::optional<JsonbView> wanted,
                              const Analyzer& analyzer);

/// Appends `document` to `out` in its own type (json or jsonb), with each string value replaced by the result of
/// `change`.
Status change_json_strings(AnyJson document,
                           const std::function<Result<std::string>(std::string_view)>& change,
                           std::string& out);

}  // namespace aerolith::fts
