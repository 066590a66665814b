#pragma once

#include <span>

#include "catalog/descriptors.h"
#include "types/datum.h"

// How the values of an index column are encoded as keys; see IndexColumn::form.
namespace aerolith {

/// Sets IndexColumn::form for each column of an index that is about to be built. `excluding` holds the operator of each
/// column for an exclusion constraint, and is empty otherwise. Call use_key_rule() for each column afterwards.
void choose_key_forms(IndexDescriptor& index, std::span<const std::string> excluding = {});

/// The KeyRule by which queries sort a key column, and the one by which they test it for equality. An empty rule means
/// that they compare bytes.
struct KeyRules {
    std::string order, equality;
};
/// Makes the keys of an index or partition key column follow the column's collation: always if it is nondeterministic,
/// and otherwise only if `needs_order`.
void use_key_rule(IndexColumn& column, const KeyRules& rules, bool needs_order);

/// Returns whether the keys of the column are computed by ICU.
inline bool has_collated_keys(const IndexColumn& column) {
    return column.form == IndexColumn::Form::kCollated ||
           column.form == IndexColumn::Form::kComparisonKey;
}

/// Records this server's collation versions in an index that is about to be rebuilt.
void refresh_collation_versions(IndexDescriptor& index);

/// Fails with 55000 if the index was built with a different collation version than this server's ICU provides.
Status check_collation_versions(const IndexDescriptor& index);

/// Appends the index key encoding of a non-NULL value to `out`, without the NULL marker.
/// REQUIRES: `column.form` is neither kPlain nor kTerms, and check_collation_versions() succeeds for the index.
void append_formed_key(const IndexColumn& column, Datum value, std::string& out);

}  // namespace aerolith
