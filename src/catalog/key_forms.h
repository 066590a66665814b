#pragma once

#include <span>

#include "catalog/descriptors.h"
#include "types/datum.h"

// How the values of an index column are encoded as keys; see IndexColumn::form.
namespace aerolith {

/// Sets IndexColumn::form for each column of an index that is about to be built. `excluding` holds the operator of each
/// column for an exclusion constraint, and is empty otherwise.
void choose_key_forms(IndexDescriptor& index, const RelationDescriptor& table,
                      std::span<const std::string> excluding = {});

/// Records this server's collation versions in an index that is about to be rebuilt.
void refresh_collation_versions(IndexDescriptor& index);

/// Fails with 55000 if the index was built with a different collation version than this server's ICU provides.
Status check_collation_versions(const IndexDescriptor& index);

/// Appends the index key encoding of a non-NULL value to `out`, without the NULL marker.
/// REQUIRES: `column.form` is kCollated or kSpatial, and check_collation_versions() succeeds for the index.
void append_formed_key(const IndexColumn& column, Datum value, std::string& out);

}  // namespace aerolith
