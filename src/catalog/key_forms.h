#pragma once

#include <span>

#include "catalog/descriptors.h"
#include "types/datum.h"

/// How the values of an index column become keys; see IndexColumn::form.
namespace aerolith {

/// Sets the forms of the columns of an index that is about to be built. `excluding` has the operator
/// of each column for an exclusion constraint, and is empty otherwise.
void choose_key_forms(IndexDescriptor& index, const RelationDescriptor& table,
                      std::span<const std::string> excluding = {});

/// Notes that the index is about to be built again, with the collations of this server.
void renew_collation_versions(IndexDescriptor& index);

/// Fails with 55000 if this server's ICU would compute other sort keys than the index has.
Status check_collation_versions(const IndexDescriptor& index);

/// Appends the key of a value that is not NULL, without its marker.
/// REQUIRES: the form is kCollated or kSpatial, and check_collation_versions() succeeds.
void append_formed_key(const IndexColumn& column, Datum value, std::string& out);

}  // namespace aerolith
