#pragma once

#include "catalog/catalog.h"

namespace aerolith {

/// Returns a B-tree or hash class of pg_catalog, or null. The descriptor has the operators, and the comparison function or
/// the 64-bit hash function. It is never marked as a default class: a key refers to it only to replace the default.
const OperatorClassDescriptor* built_in_class(std::string_view name, std::string_view method);
/// Returns the user-defined class or the built_in_class() with this OID, or null.
std::shared_ptr<const OperatorClassDescriptor> operator_class_by_oid(Oid oid,
                                                                     const Catalog& catalog);
/// Returns whether values of `type` keep their built-in order and equality when a class for `class_type` reads them.
/// That is true of varchar as text, but not of integer as oid. REQUIRES: such a class accepts `type`.
bool shares_built_in_order(Oid type, Oid class_type);
/// Returns whether a built_in_class() compares values of `type` differently than the type does, apart from collations.
bool replaces_built_in_order(const OperatorClassDescriptor& of, Oid type);

}  // namespace aerolith
