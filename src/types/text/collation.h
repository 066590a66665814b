#pragma once

#include <span>
#include <string>
#include <string_view>

#include "common/oid.h"
#include "common/result.h"

namespace aerolith {

/// A collation. All collations are deterministic: two strings are equal only if their bytes are equal.
struct Collation {
    Oid oid = kInvalidOid;  // that of a built-in collation depends on the ICU version
    /// The key under which descriptors and plans refer to the collation: the SQL name of a built-in collation, and
    /// otherwise "OID:rules", where the rules come from collation_rules(). Any node can sort by a key without a catalog.
    std::string name;
    std::string locale;   // ICU locale; empty for bytewise order
    char provider = 'c';  // pg_collation.collprovider
};

/// Returns the built-in collations: the bytewise ones ("default", "C", "POSIX", "ucs_basic", "C.utf8"), one like
/// "de-AT-x-icu" for each ICU locale, and "de_AT" and "de_AT.utf8" for each locale with a country. These also use ICU.
std::span<const Collation> all_collations();
/// Returns the built-in collation with this SQL name, or nullptr if there is none.
const Collation* find_built_in_collation(std::string_view name);
/// Returns the collation whose Collation::name is `key`, or nullptr. The result is never freed, so `key` must not come
/// from a client. Thread-safe.
const Collation* find_collation(std::string_view key);
/// Returns the OID in the key of a user-defined collation, or kInvalidOid for any other key.
Oid user_collation_oid(std::string_view key);
/// Returns the canonical form of a `locale` of the provider 'i' (ICU) or 'c' (libc). Fails with 22023 if the provider
/// has no such locale.
Result<std::string> collation_rules(char provider, const std::string& locale);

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
