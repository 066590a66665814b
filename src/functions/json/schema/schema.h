#pragma once

#include "functions/eval_context.h"
#include "types/json/jsonb.h"

// JSON Schema validation (drafts 6 to 2020-12, json-schema.org) directly on jsonb. Numbers are compared exactly,
// patterns are PostgreSQL regular expressions, and `format` is only an annotation.
namespace aerolith {

inline constexpr Oid kMatchesSchemaFunction = 15420;

/// Checks that `schema` is a valid JSON Schema. Fails with 22023 if it is not, and with 0A000 if it refers to another
/// document or uses unevaluatedProperties, unevaluatedItems, $dynamicRef or $recursiveRef.
Status check_json_schema(JsonbView schema);

/// Returns up to `most` violations of `schema` by `document`, such as "$.items[2].price: -1 is less than 0".
/// REQUIRES: check_json_schema() has succeeded.
Result<std::vector<std::string>> json_schema_violations(JsonbView schema, JsonbView document,
                                                        std::size_t most, EvalContext& context);
/// Returns true if `document` is valid against `schema`.
/// REQUIRES: check_json_schema() has succeeded.
Result<bool> matches_json_schema(JsonbView schema, JsonbView document, EvalContext& context);

}  // namespace aerolith
