#pragma once

#include <span>
#include <string>
#include <string_view>

#include "common/oid.h"
#include "common/result.h"

namespace aerolith {

/// A collation. All collations are deterministic: two strings are equal only if their bytes are equal.
struct Collation {
    Oid oid = kInvalidOid;  // never stored, because it depends on the ICU version
    std::string name;
    std::string locale;  // ICU locale; empty for bytewise order
    char provider = 'c';  // pg_collation.collprovider
};

/// Returns all collations: the bytewise ones ("default", "C", "POSIX", "ucs_basic", "C.utf8"), one like "de-AT-x-icu"
/// for each ICU locale, and "de_AT" and "de_AT.utf8" for each locale with a country. These last also use ICU.
std::span<const Collation> all_collations();
/// Returns the collation with this name, or nullptr if there is none.
const Collation* find_collation(std::string_view name);

/// Appends a sort key for `text`, encoded as ASCII letters. The bytewise order of the keys is the collation's order of
/// the strings. Thread-safe.
/// REQUIRES: the collation has a locale.
Status append_sort_key(const Collation& collation, std::string_view text, std::string& out);

/// Appends ICU's binary sort key for `text`, which ends in its only zero byte. See append_sort_key() for the ASCII
/// form.
Status append_binary_sort_key(const Collation& collation, std::string_view text, std::string& out);

/// Returns the ICU collator's version, which changes whenever its sort keys change. Returns an empty string if ICU has
/// no such collator.
/// REQUIRES: the collation has a locale.
std::string collation_version(const Collation& collation);

}  // namespace aerolith
