#pragma once

#include "catalog/catalog.h"

namespace aerolith {

/// Returns the members of a class, and the existing members of its family that belong to no class.
std::vector<FamilyMember> members_of_class(const OperatorClassDescriptor& of,
                                           const Catalog& catalog);
/// Returns the operator or function with this number that the class or its family has for the class's type, or
/// kInvalidOid.
Oid class_member(const OperatorClassDescriptor& of, bool is_function, int number,
                 const Catalog& catalog);
/// Returns the built-in or user-defined operator with this strategy number for the class's type, or null.
const OperatorSpec* class_operator(const OperatorClassDescriptor& of, int strategy,
                                   const Catalog& catalog);
/// Returns whether the equality of a B-tree or hash class is the built-in `=` of its type.
bool has_built_in_equality(const OperatorClassDescriptor& of, const Catalog& catalog);

}  // namespace aerolith
