#pragma once

#include <string>
#include <string_view>

#include "common/result.h"
#include "types/json/json_tree.h"

namespace aerolith::api {

/// A JSON value. Numbers are held as decimal text, so they stay exact.
using Json = JsonTree;

/// The maximum nesting depth of JSON in a request. Code that walks a parsed request may recurse this deep.
inline constexpr int kMaxRequestJsonDepth = 200;

/// Fails with 22021 unless `text` is valid UTF-8 without zero bytes.
Status check_request_text(std::string_view text);
/// Parses JSON from a client. Fails with 22021 for invalid UTF-8, 22P02 for invalid syntax, and 54001 above
/// kMaxRequestJsonDepth. Members keep their order, and duplicate keys are kept.
Result<Json> parse_request_json(std::string_view text);
/// Checks JSON that is converted to jsonb without parse_request_json(). Fails with 22003 if exponents would make it
/// far longer than `text`, and with 54001 above kMaxJsonLevels.
Status check_json_expansion(std::string_view text);
/// Returns the last member named `key`, or nullptr if there is none or `object` is not an object.
const Json* find_member(const Json& object, std::string_view key);
/// Returns the string member `key` of `object`, or an empty string.
std::string string_member(const Json& object, std::string_view key);

/// Appends `value` to `out` without white space, and with members in their stored order.
void append_json(const Json& value, std::string& out);
/// Returns `value` as append_json() writes it.
std::string json_text(const Json& value);

}  // namespace aerolith::api
