#pragma once

#include "catalog/catalog.h"

// Index access methods that CREATE ACCESS METHOD defines over a built-in handler. IndexDescriptor::method is always the
// built-in method. The user-defined one follows from the operator classes, since it has no built-in classes.
namespace aerolith {

/// Returns the built-in method whose handler the user-defined index method `name` has. Returns any other name unchanged.
std::string_view base_index_method(std::string_view name, const Catalog& catalog);
/// Returns the OID of the user-defined access method `name`, or kInvalidOid.
Oid user_access_method(std::string_view name, const Catalog& catalog);
/// Returns the method that the definition of the index names.
std::string declared_method(const IndexDescriptor& index, const Catalog& catalog);

}  // namespace aerolith
