#pragma once

#include <array>

#include "catalog/operator_classes/terms.h"
#include "types/json/jsonb.h"

namespace aerolith {

/// Terms of jsonb are 8 bytes of hashes, so rows that they find are always looked at again.
///   a scalar:  hash of its value (u32), hash of its value and the keys that lead to it (u32)
///   a key of the outermost object, in jsonb_ops: its hash (u64)
/// Arrays on the way count for nothing, and the first half finds a value wherever it lies.
struct JsonTerm {
    std::array<char, 8> bytes;
    operator std::string_view() const { return {bytes.data(), bytes.size()}; }
};

/// The hash of the keys that lead to a value.
using JsonPlace = std::uint64_t;
inline constexpr JsonPlace kJsonRoot = 0;
JsonPlace json_place_below(JsonPlace place, std::string_view key);

/// `text`: of a number or string.
JsonTerm json_scalar_term(JsonPlace place, JsonKind kind, std::string_view text);
JsonTerm json_key_term(std::string_view key);
/// Rows that have the scalar there; no place: anywhere.
TermQuery has_json_scalar(std::optional<JsonPlace> place, JsonKind kind, std::string_view text);

/// Of a jsonpath, for @? and @@.
Result<TermQuery> json_path_exists_terms(std::string_view path);
Result<TermQuery> json_path_match_terms(std::string_view path);

}  // namespace aerolith
