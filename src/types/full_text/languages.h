#pragma once

#include <span>
#include <string>
#include <string_view>

#include "common/oid.h"
#include "common/result.h"

namespace aerolith::fts {

inline constexpr Oid kTsVector = 3614, kTsQuery = 3615, kRegconfig = 3734, kRegdictionary = 3769,
                     kRegdictionaryArray = 3770;

/// A text search configuration and the dictionary of its words, as PostgreSQL has them built in.
struct Language {
    std::string_view name;
    Oid configuration, dictionary;  // stored in rows: never change

    bool is_simple() const { return name == "simple"; }
    std::string dictionary_name() const { return std::string(name) + (is_simple() ? "" : "_stem"); }
};

/// "simple" is the first.
std::span<const Language> languages();
/// 42704: there is none.
Result<const Language*> find_language(std::string_view name, bool by_dictionary = false);
Result<const Language*> find_language(Oid oid, bool by_dictionary = false);

}  // namespace aerolith::fts
