#pragma once

#include <array>

#include "catalog/operator_classes/terms.h"
#include "types/json/jsonb.h"

namespace aerolith {

/// An inverted-index term for jsonb. Terms are 8-byte hashes, so matching rows must always be rechecked.
///   a scalar:  hash of its value (u32), hash of its value and the keys that lead to it (u32)
///   a key of the outermost object, in jsonb_ops: its hash (u64)
/// Arrays on the path are ignored. The first four bytes of a scalar's term find the value at any path.
struct JsonTerm {
    std::array<char, 8> bytes;
    operator std::string_view() const { return {bytes.data(), bytes.size()}; }
};

/// The hash of the object keys on the path to a value.
using JsonPathHash = std::uint64_t;
inline constexpr JsonPathHash kJsonRoot = 0;
JsonPathHash json_child_path_hash(JsonPathHash place, std::string_view key);

/// Returns the inverted-index term of a JSON scalar at the path whose hash is `place`. `text` is the value of a number
/// or string.
JsonTerm json_scalar_term(JsonPathHash place, JsonKind kind, std::string_view text);
JsonTerm json_key_term(std::string_view key);
/// Returns an index query for the rows that contain the scalar at the path whose hash is `place`, or at any path if
/// `place` is nullopt.
TermQuery has_json_scalar(std::optional<JsonPathHash> place, JsonKind kind, std::string_view text);

/// Returns the terms that a document must contain to satisfy `@? path`.
Result<TermQuery> json_path_exists_terms(std::string_view path);
/// Returns the terms that a document must contain to satisfy `@@ path`.
Result<TermQuery> json_path_match_terms(std::string_view path);

}  // namespace aerolith
