#pragma once

#include <span>
#include <string>
#include <string_view>

#include "common/oid.h"
#include "common/result.h"

namespace aerolith::fts {

inline constexpr Oid kTsVector = 3614, kTsQuery = 3615, kRegconfig = 3734, kRegdictionary = 3769,
                     kRegdictionaryArray = 3770;

/// One of PostgreSQL's built-in text search configurations, together with its dictionary.
struct Language {
    std::string_view name;
    Oid configuration, dictionary;  // OIDs; stored in rows, so they must never change

    bool is_simple() const { return name == "simple"; }
    std::string dictionary_name() const { return std::string(name) + (is_simple() ? "" : "_stem"); }
};

/// Returns all built-in languages, with "simple" first.
std::span<const Language> languages();
/// Looks up a built-in language by the name or OID of its configuration or, if `by_dictionary`, of its dictionary.
/// Fails with 42704 if there is none.
Result<const Language*> find_language(std::string_view name, bool by_dictionary = false);
Result<const Language*> find_language(Oid oid, bool by_dictionary = false);

}  // namespace aerolith::fts
