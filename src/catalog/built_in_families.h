#pragma once

#include "catalog/operator_family_descriptors.h"

// PostgreSQL's built-in operator families and classes, as far as user-defined ones can refer to them.
namespace aerolith {

/// Returns the OID of a family in pg_catalog, or kInvalidOid.
Oid built_in_family(std::string_view name, std::string_view method);
/// Returns whether `family` has a built-in member with the kind, number and types of `member`.
bool has_built_in_member(Oid family, const FamilyMember& member);
/// Returns the name of the method's built-in default class for exactly `type`, or an empty string.
std::string_view built_in_default_class(std::string_view method, Oid type);

}  // namespace aerolith
