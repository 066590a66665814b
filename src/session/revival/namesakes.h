#pragma once

#include "session/revival/past_tables.h"

namespace aerolith {

/// The script that recreates past tables names the objects that they used. Fails with 42501 if the
/// name of `object`, an OID of the past catalog, now belongs to another object whose owner is neither
/// its owner of then nor a superuser. That role could otherwise put its own function into a check,
/// or its own rows into a policy. Succeeds if nothing has the name.
Status check_namesakes(Oid object, const PastTables& past, const Catalog& now);

/// The same for all objects that the tree, which may be null, uses.
Status check_namesakes(const StoredTree& tree, const PastTables& past, const Catalog& now);

}  // namespace aerolith
