#pragma once

#include "functions/full_text/analyzer.h"
#include "functions/json/populate.h"

namespace aerolith::fts {

/// The lexemes of a document's strings, or of what `wanted` names: "key", "string", "numeric",
/// "boolean", "all", or an array of these. No phrase reaches from one value into the next.
Result<TsVector> analyze_json(AnyJson document, std::optional<JsonbView> wanted,
                              const Analyzer& analyzer);

/// Appends the document, in its own type, with other texts for its strings.
Status change_json_strings(AnyJson document,
                           const std::function<Result<std::string>(std::string_view)>& change,
                           std::string& out);

}  // namespace aerolith::fts
