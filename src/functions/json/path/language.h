#pragma once

#include <string>
#include <string_view>

#include "functions/regex/syntax.h"
#include "parser/jsonpath/json_path.h"
#include "types/json/jsonpath.h"

namespace aerolith {

/// Decodes a stored jsonpath value. The format is little-endian:
///   `lax u8 | root u32 | nodes`, and a node as
///   `kind u8 | next u32 | left u32 | right u32 | size u32 | text`.
/// Nodes are numbered from 1, as in JsonPathTree. Numbers are stored in the text form of numeric.
JsonPathTree decode_json_path(std::string_view bytes);

/// Returns the spelling of a unary or binary operator, such as "&&".
std::string_view path_operator_text(JsonPathKind kind);

/// Converts the flags of like_regex to RegexOptions. Fails with 0A000 for the "x" flag unless "q" is also set.
Result<RegexOptions> regex_options(std::uint32_t flags);

/// The input and output functions of the jsonpath type. The Registry installs them when it is built.
extern const JsonPathLanguage kJsonPathLanguage;

}  // namespace aerolith
