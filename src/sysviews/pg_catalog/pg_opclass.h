#pragma once

#include "catalog/catalog.h"
#include "catalog/operator_classes/operator_class.h"

namespace aerolith {

/// Returns the operator classes of an extension. Each is the only member of an operator family with the same name.
std::vector<OperatorClass> classes_of(const ExtensionDescriptor& extension);
/// Returns the pg_index.indclass entry of an index column, or kInvalidOid if it has no listed operator class.
Oid listed_class(const IndexColumn& column, std::string_view method);
bool is_of_extension(Oid operator_class);
/// Returns the OID of a built-in or user-defined access method.
Oid listed_method(std::string_view name, const Catalog& catalog);

}  // namespace aerolith
