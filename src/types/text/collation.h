#pragma once

#include <span>
#include <string>
#include <string_view>

#include "common/oid.h"
#include "common/result.h"

namespace aerolith {

/// An order of texts. All are deterministic: texts are equal only if their bytes are.
struct Collation {
    Oid oid = kInvalidOid;  // not stored anywhere: another ICU numbers them otherwise
    std::string name;
    std::string locale;   // ICU's; empty: the order of the bytes
    char provider = 'c';  // pg_collation.collprovider
};

/// "default", "C" and its kin; "de-AT-x-icu" for each locale of ICU; and "de_AT" and "de_AT.utf8" for
/// those with a country, which ICU orders too.
std::span<const Collation> all_collations();
/// Null: there is none.
const Collation* find_collation(std::string_view name);

/// Appends letters whose order as bytes is that of the texts in the collation. Thread-safe.
/// REQUIRES: it has a locale.
Status append_sort_key(const Collation& collation, std::string_view text, std::string& out);

/// The same with ICU's own bytes, of which only the last is zero.
Status append_binary_sort_key(const Collation& collation, std::string_view text, std::string& out);

/// Returns a text that changes when ICU computes other sort keys; empty if ICU has no such collator.
/// REQUIRES: the collation has a locale.
std::string collation_version(const Collation& collation);

}  // namespace aerolith
