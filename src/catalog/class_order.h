#pragma once

#include "catalog/catalog.h"
#include "types/user_defined/class_calls.h"

namespace aerolith {

/// Returns whether a B-tree class compares values of `type` with their built-in comparison function.
bool has_built_in_order(const OperatorClassDescriptor& of, Oid type, const Catalog& catalog);
/// Returns whether a column of a range or list partition key is compared by the function of a user-defined class.
bool compares_by_class(const IndexColumn& key, const Catalog& catalog);
/// Returns the Collation::name with which that function is called for a key of `table`; empty for the default.
std::string class_collation(const IndexColumn& key, const RelationDescriptor& table);

/// Returns the user-defined default B-tree and hash classes.
DefaultClasses default_classes_in(const Catalog& catalog);

}  // namespace aerolith
