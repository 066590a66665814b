#pragma once

#include "functions/eval_context.h"
#include "types/json/jsonb.h"

/// JSON Schema, drafts 6 to 2020-12 (json-schema.org), read straight from jsonb. Numbers are exact,
/// patterns are PostgreSQL's regular expressions, and `format` is a remark.
namespace aerolith {

inline constexpr Oid kMatchesSchemaFunction = 15420;

/// 22023: it is no schema. 0A000: it refers to another document, or has unevaluatedProperties,
/// unevaluatedItems or $dynamicRef.
Status check_json_schema(JsonbView schema);

/// What is wrong with a document, at most `most` things: "$.items[2].price: -1 is less than 0".
/// REQUIRES: the schema has been checked.
Result<std::vector<std::string>> json_schema_violations(JsonbView schema, JsonbView document,
                                                        std::size_t most, EvalContext& context);
/// Whether nothing is.
Result<bool> matches_json_schema(JsonbView schema, JsonbView document, EvalContext& context);

}  // namespace aerolith
