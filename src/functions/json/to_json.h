#pragma once

#include "functions/eval_context.h"
#include "types/json/jsonb.h"
#include "types/vector.h"

namespace aerolith {

/// Decodes a jsonb value into a tree for use in a new document. Fails with 54001 if the value is nested so deeply that
/// the new document could overflow the stack.
Result<JsonTree> bounded_tree(JsonbView value);
/// Converts a SQL value to JSON by the rules of PostgreSQL's to_jsonb: numbers, booleans and arrays map to their JSON
/// counterparts, dates and times to ISO 8601 strings, json to itself, and other scalars to their text.
Result<JsonTree> tree_of_datum(const FormatSettings& settings, Oid type, Datum value);
/// Converts one row of `vector` to JSON by the rules of to_jsonb (see tree_of_datum()). SQL NULL becomes JSON null.
Result<JsonTree> tree_of(const FormatSettings& settings, const Vector& vector, std::size_t row);
/// Appends one row of `vector` to `out` as JSON text, as to_json does. json values keep their original text.
Status json_text_of(const FormatSettings& settings, const Vector& vector, std::size_t row,
                    std::string& out);
/// Converts a value to an object key. Fails with 22023 if it is an array, a composite or JSON.
/// REQUIRES: the value is not NULL.
Result<std::string> object_key_of(const FormatSettings& settings, const Vector& vector,
                                  std::size_t row);

/// Returns true if values of `type` convert to JSON arrays or objects, that is, for array and composite types.
bool has_parts(Oid type);
/// Appends an encoded SQL array as json text. `pretty` adds line breaks between the top-level elements.
Status append_array_json(const FormatSettings& settings, std::string_view array, bool pretty,
                         std::string& out);
/// Appends an encoded record as a JSON object with the fields in order. `pretty` adds line breaks between them.
Status append_record_json(const FormatSettings& settings, Oid type, std::string_view record,
                          bool pretty, std::string& out);

}  // namespace aerolith
