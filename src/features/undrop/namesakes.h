#pragma once

#include "features/undrop/past_tables.h"

namespace aerolith {

/// Protects the DDL script that recreates dropped or backed-up tables, which refers to objects by name. Fails with
/// 42501 if the name of `object`, an OID in the catalog of `past`, now belongs to another object whose owner is neither
/// the former owner nor a superuser. That role could otherwise inject its own function into a check constraint, or its
/// own rows into a policy. Succeeds if no object has the name.
Status check_name_not_hijacked(Oid object, const PastTables& past, const Catalog& now);

/// Calls check_name_not_hijacked() for every object that `tree` uses. `tree` may be null.
Status check_name_not_hijacked(const StoredTree& tree, const PastTables& past, const Catalog& now);

}  // namespace aerolith
