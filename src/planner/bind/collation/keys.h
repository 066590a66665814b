#pragma once

#include "planner/bind/collation/derivation.h"
#include "planner/logical/expr.h"

namespace aerolith {

/// The ResultField::collation of a column whose implicit collations conflict. find_collation() returns null for it.
inline constexpr std::string_view kIndeterminateCollation = "?";

/// The purpose for which a value is replaced by its collation key (functions/text/collation_key.h).
enum class KeyUse : std::uint8_t {
    kEquality,  ///< only a nondeterministic collation needs a key
    kOrder,
    kExtreme,  ///< like kOrder, but value_of_key() can recover the value
    kClass,    ///< every collation needs a key, because a user-defined class receives it
};

/// Replaces expressions with their collation keys in one database.
class CollationKeys {
  public:
    explicit CollationKeys(const Catalog& catalog)
        : catalog_(catalog), default_(catalog.default_collation()) {}

    const Catalog& catalog() const { return catalog_; }
    /// Returns the collation that applies, or null for byte order with simple case mappings.
    const Collation* effective(const DerivedCollation& derived) const {
        return derived.collation ? derived.collation : default_;
    }
    /// Returns the KeyRule as text, which is empty if comparing bytes is correct. Fails with 42P22 if the collation is
    /// indeterminate.
    Result<std::string> rule(const DerivedCollation& derived, KeyUse use) const;
    /// Replaces each of `values` that can contain strings with its key. Returns false, changing nothing, if rule() is
    /// empty.
    Result<bool> replace(std::span<ExprPtr> values, const DerivedCollation& derived,
                         KeyUse use) const;
    /// Like replace(), for a sort key or grouping key, where conflicting implicit collations are the error 42P21.
    Result<bool> replace_key(ExprPtr& key, const DerivedCollation& derived, KeyUse use) const;

  private:
    const Catalog& catalog_;
    const Collation* default_;
};

/// Returns a call of a collation_function, which has the type of `value`. An empty `rule` is omitted.
ExprPtr call_collation_function(Oid function, ExprPtr value, std::string_view rule = {});
/// Returns the value whose key for KeyUse::kExtreme is `key`.
ExprPtr value_of_key(ExprPtr key);

/// Returns `value` tagged with `collation` (collation_tag.h). Null removes the tag.
ExprPtr class_key_of(ExprPtr value, const Collation* collation);

}  // namespace aerolith
