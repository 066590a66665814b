#pragma once

#include "catalog/catalog.h"

// Objects that exist only as long as other objects do.
namespace aerolith {

/// Returns the range type that created `object` as its multirange type, constructor or cast, or null. Such an object
/// cannot be dropped alone (pg_depend.deptype 'i').
TypePtr creating_type(Oid object, const Catalog& catalog);

/// Returns false if the operator, the function or a type of `member` has been dropped.
bool member_exists(const FamilyMember& member, const Catalog& catalog);

/// Returns the table that has an index, trigger, policy or rule with this OID, or null.
RelationPtr table_of_object(Oid object, const Catalog& catalog);

}  // namespace aerolith
